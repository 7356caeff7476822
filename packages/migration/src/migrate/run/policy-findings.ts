import type { AccessPolicy } from '@grove/access-policy';
import type { Finding } from '../check/assessment';
import { Tally } from '../check/data-survey';
import type { ClientNeeds, ServerNeeds } from './client-needs';
import type { ReportedSettings } from './setting-rules';

/** Compares the cluster's access policy with ZooKeeper's SASL users and with its demand for authentication. */
export function policyFindings(needs: ClientNeeds, replicas: readonly ReportedSettings[], policy: AccessPolicy | null): Finding[] {
  const findings: Finding[] = [];
  const block = (topic: string, message: string): void => void findings.push({ severity: 'blocker', topic, message });
  const users = new Set(policy?.users.filter(({ sasl }) => sasl !== undefined).map(({ name }) => name));
  const addUsers = 'add the users to the access policy with their passwords (docs/operations/access-control.md#sasl)';

  const jaasUsers = new Set(needs.servers.flatMap(({ jaas }) => (jaas?.mechanism === 'digest-md5' ? jaas.users : [])));
  const missing = tally([...jaasUsers].filter((name) => !users.has(name)));
  if (missing.count > 0) block('sasl-users', `DIGEST-MD5 users of ZooKeeper's JAAS file could not log in (${missing.text}); ${addUsers}`);
  // Without the JAAS file, the ACLs are the only evidence of who logs in.
  if (needs.servers.every(({ jaas }) => jaas === null)) {
    const names = [...needs.data.saslNames].filter((name) => !users.has(name) && !replicas.every((each) => isKerberosName(name, each)));
    if (names.length > 0)
      block(
        'sasl-users',
        `no client could log in with these names in sasl ACLs: ${tally(names).text}. For Kerberos, restart the replicas with ZooKeeper's keytab and name settings (docs/operations/kerberos.md#names). For DIGEST-MD5, ${addUsers}`,
      );
    else if (users.size === 0 && needs.servers.some(offersSasl) && replicas.every((each) => each['kerberos-keytab'] === undefined))
      block(
        'sasl-users',
        `ZooKeeper is configured for SASL, and no SASL client could log in to the cluster. For Kerberos, restart the replicas with --kerberos-keytab. For DIGEST-MD5, ${addUsers}`,
      );
  }

  const superusers = needs.servers.flatMap(({ values }) =>
    [...values].flatMap(([key, name]) => (/^superUser(\.|$)/.test(key) ? [name] : [])),
  );
  // In ZooKeeper, the SASL user `super` matches every sasl ACL entry.
  if (jaasUsers.has('super')) superusers.push('super');
  const admins = policy?.roles.find(({ name }) => name === 'admin')?.members ?? [];
  const demoted = tally(
    [...new Set(superusers)].filter((name) => users.has(name) && !admins.includes(`user:${name}`) && !admins.includes(`sasl:${name}`)),
  );
  if (demoted.count > 0)
    block('superusers', `ZooKeeper's SASL superusers would lose their permissions (${demoted.text}); add them to the role admin`);

  const isClosed = policy?.anonymous === false;
  if (!isClosed && needs.servers.some(requiresLogin))
    block(
      'required-auth',
      'ZooKeeper requires clients to authenticate, and the cluster accepts anonymous clients; close the cluster (docs/operations/kerberos.md#require-authentication)',
    );
  if (isClosed && !needs.servers.some(requiresLogin))
    block(
      'required-auth',
      'ZooKeeper accepts anonymous clients, and the cluster would disconnect them; unless all clients log in, run `grove access anonymous on`',
    );
  if (policy?.rules.every(({ allow = [] }) => allow.length === 0) === true)
    block(
      'access-policy',
      "the cluster's access policy grants nothing, so ZooKeeper's clients would be denied; to rely on the ACLs alone, as ZooKeeper does, run `grove access grant / world:anyone all`",
    );
  return findings;
}

function offersSasl({ values }: ServerNeeds): boolean {
  return [...values].some(
    ([key, value]) => key === 'java.security.auth.login.config' || (key.startsWith('authProvider.') && value.includes('SASL')),
  );
}

function requiresLogin({ values }: ServerNeeds): boolean {
  return ['sessionRequireClientSASLAuth', 'enforce.auth.enabled'].some((key) => values.get(key)?.toLowerCase() === 'true');
}

/** Returns true if the replica could map a principal to this name. A principal to which no rule applies keeps its host and its realm. */
function isKerberosName(name: string, replica: ReportedSettings): boolean {
  if (replica['kerberos-keytab'] === undefined) return false;
  const [, host, realm] = /^[^/@]*(\/[^@]*)?(@.*)?$/s.exec(name) ?? [];
  const removesHost = replica['kerberos-remove-host'] !== undefined;
  const removesRealm = replica['kerberos-remove-realm'] !== undefined;
  const isLocal = (replica['kerberos-principal'] ?? '').split(',').some((principal) => realm !== undefined && principal.endsWith(realm));
  if (realm !== undefined && !isLocal) return true;
  return (realm === undefined) === removesRealm && (host === undefined || !removesHost);
}

function tally(names: readonly string[]): Tally {
  const result = new Tally();
  for (const name of names) result.add(name);
  return result;
}
