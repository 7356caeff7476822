import type { GssFailure } from '@grove/platform/gssapi';
import type { Logger } from '../telemetry';
import { RefusalLog } from '../connections/refusal-log';

/** Minimum interval between log entries with the same cause, because clients retry. */
const REPORT_GAP_MS = 10_000;
const TEXT_LENGTH_MAX = 512;

export interface LoginFailure {
  /** One of a fixed set of texts, because entries are rate-limited per cause. */
  readonly cause: string;
  readonly remedy: string;
  /** Text that varies, such as the library's message. */
  readonly detail?: string;
}

export const LIBRARY_FAILURES: Readonly<Record<GssFailure, LoginFailure>> = {
  'no-keytab': {
    cause: 'the keytab is missing or unreadable, or has no key for the service',
    remedy:
      "restore the file that --kerberos-keytab names, and check it with `klist -k KEYTAB` as the replica's user. No restart is needed",
  },
  'wrong-key': {
    cause: "the keytab has no key that matches the client's ticket",
    remedy:
      'compare `klist -k KEYTAB` with `kvno SERVICE_PRINCIPAL`. Add the current key of the principal that clients ask for, or run kinit again if the ticket is older than the keytab. A service other than zookeeper must be named in --kerberos-principal',
  },
  expired: {
    cause: "the client's ticket has expired",
    remedy: "renew the client's ticket with kinit, and check the clocks of both machines",
  },
  'clock-skew': {
    cause: 'the clocks of the client, the KDC and this replica differ too much',
    remedy: 'synchronize the clocks. The limit is clockskew in krb5.conf, 5 minutes by default',
  },
  replay: { cause: 'the token has been used before', remedy: 'find out whether something on the network records and resends traffic' },
  other: {
    cause: 'the Kerberos library rejected the login',
    remedy: 'check that the client uses the SASL mechanism GSSAPI, and that the data directory is writable',
  },
};

/** `principal` is empty unless it has been verified. */
export type ReportFailure = (failure: LoginFailure, address: string, principal: string) => void;

/** Logs failed logins. The ZooKeeper protocol cannot tell a client the reason, so the log is the only place to find it. */
export function failureReporter(logger: Pick<Logger, 'log'>): ReportFailure {
  const log = new RefusalLog(logger, REPORT_GAP_MS);
  return ({ cause, remedy, detail = '' }, address, principal) => {
    const fields = {
      remedy,
      ...(detail !== '' && { detail: detail.slice(0, TEXT_LENGTH_MAX) }),
      ...(principal !== '' && { principal: principal.slice(0, TEXT_LENGTH_MAX) }),
      address,
    };
    log.warn(`Kerberos login failed: ${cause}`, fields, cause);
  };
}
