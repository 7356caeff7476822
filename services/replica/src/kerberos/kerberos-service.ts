import type { AcceptorCredential } from '@grove/platform/gssapi';
import type { Logger } from '../telemetry';
import type { KerberosSettings } from '../configuration/kerberos';
import { splitList } from '../configuration/split-list';
import type { KerberosCalls } from '../kerberos-thread';
import { failureReporter, type ReportFailure } from './login-failures';
import { realmOf, servicePrincipals } from './service-principals';

/** What the Kerberos logins of one replica share. */
export interface KerberosService {
  readonly settings: KerberosSettings;
  readonly credential: AcceptorCredential;
  /** The service principals that the keytab had at startup. */
  readonly principals: readonly string[];
  /** The realm to which the rule DEFAULT applies. */
  readonly localRealm: string;
  readonly calls: KerberosCalls;
  readonly reportFailure: ReportFailure;
}

/** Loads the Kerberos library and checks the keytab. Rejects with the cause and the remedy if no login could succeed. */
export async function openKerberos(
  settings: KerberosSettings,
  calls: KerberosCalls,
  logger: Pick<Logger, 'log'>,
): Promise<KerberosService> {
  const { keytab, replayCache } = settings;
  const outcome = await calls.run('inspect', new Uint8Array(0), keytab);
  if (!outcome.ok) {
    const remedy = 'Check the files with `klist -k KEYTAB`';
    throw new Error(
      outcome.failure === null ? outcome.message : `cannot read krb5.conf or the keytab ${keytab}: ${outcome.message}. ${remedy}`,
    );
  }
  const { entries, defaultRealm } = outcome.value;
  const all = [...new Set(entries.map((entry) => entry.principal))];
  if (all.length === 0) throw new Error(`the keytab ${keytab} has no keys. Add the service principal's keys with kadmin's ktadd`);
  const { principals, names, isAmbiguous } = servicePrincipals(all, splitList(settings.principal ?? ''), defaultRealm);
  const localRealm = defaultRealm ?? realmOf(principals[0] ?? '');
  if (defaultRealm === null && principals.some((name) => realmOf(name) !== localRealm))
    throw new Error(`the keytab ${keytab} has keys of several realms, so the local realm is unknown. Set default_realm in krb5.conf`);
  logger.log('info', 'Kerberos is enabled', { keytab, principals: principals.join(', '), localRealm });
  if (isAmbiguous)
    logger.log(
      'warn',
      "the keytab has keys of several services, and tickets for each are accepted: name ZooKeeper's in --kerberos-principal",
      { keytab },
    );
  return { settings, credential: { keytab, names, replayCache }, principals, localRealm, calls, reportFailure: failureReporter(logger) };
}
