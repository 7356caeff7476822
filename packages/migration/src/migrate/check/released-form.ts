import type { Terminal } from '../context';
import { CLIENT_TOPICS } from '../topics';
import type { Finding } from './assessment';

/**
 * Scripts that were written for Grove 0.2.0 cannot answer the blockers that later releases have added. For them, a blocker that only
 * suspects harm is a warning, and the checks after the switch decide the exit code.
 */

const RELEASED_TOPICS: readonly string[] = ['skip-acl', 'digest-algorithm', 'ttl-emulation', 'other-ensemble'];
const SUSPECTED_TOPICS: readonly string[] = [
  ...['unfenced', 'omitted-voters', 'no-config', 'jvm-properties', 'invalid-values'],
  ...['local-sessions', 'auth-provider', 'sasl-failures', 'tls-revocation', ...CLIENT_TOPICS],
];

/** Returns true for a script that passes neither --fence nor an --allow topic that 0.2.0 lacks. */
export function isReleasedForm(
  { isAttended }: Pick<Terminal, 'isAttended'>,
  { fence, allow = [] }: { readonly fence?: boolean; readonly allow?: readonly string[] } = {},
): boolean {
  return !isAttended && fence !== true && allow.every((topic) => RELEASED_TOPICS.includes(topic));
}

export function isSuspicion({ severity, topic, isProven }: Finding): boolean {
  return severity === 'blocker' && isProven !== true && SUSPECTED_TOPICS.includes(topic);
}
