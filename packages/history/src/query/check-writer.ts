import { parseAnyIdentity } from '@grove/tree';
import { badArguments } from './query-errors';

const SESSION_ID = /^[1-9]\d*$/;
const SCHEMES = 'digest, ip, x509, user, sasl, kerberos, oidc, group, k8s or spiffe';

/** Rejects a filter that no change can match, because the empty list would suggest that the writer has changed nothing. */
export function checkWriter(writer: string): void {
  if (writer === '' || SESSION_ID.test(writer)) return;
  if (!writer.includes(':')) throw badArguments('the writer must be a session ID, or an identity such as digest:ann or ip:10.0.0.1');
  if (/^(ip:.*\/|world:|role:)/s.test(writer))
    throw badArguments('the writer cannot be an address range, a role or world:anyone; name one identity, such as ip:10.0.0.1');
  // A digest identity may omit its hash.
  if (parseAnyIdentity(writer) === null && !(writer.startsWith('digest:') && parseAnyIdentity(`${writer}:x`) !== null))
    throw badArguments(`the writer has an unknown scheme or a malformed ID; use scheme:id, where the scheme is ${SCHEMES}`);
}
