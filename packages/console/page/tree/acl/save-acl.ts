import type { Json } from '@grove/wire';
import { CallError } from '../../calls';
import { callInOrder } from '../in-order';
import { grantedBy, isSameAcl, keyOf, permissions } from './acl-rules';

export type SaveResult =
  | { readonly kind: 'saved' }
  | { readonly kind: 'conflict'; readonly current: Json.GetAclResponse }
  | { readonly kind: 'invalid'; readonly error: CallError; readonly messages: readonly (string | null)[] };

/** Replaces an ACL, unless it changed or the znode was recreated since `base` was read. */
export async function saveAcl(path: string, acl: readonly Json.Acl[], base: Json.GetAclResponse): Promise<SaveResult> {
  const { aversion = 0, czxid } = base.stat ?? {};
  try {
    await callInOrder('SetAcl', { path, acl, aversion, expectedCzxid: czxid });
    return { kind: 'saved' };
  } catch (error) {
    if (error instanceof CallError && error.reason === 'BADVERSION') {
      const current = await callInOrder('GetAcl', { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } });
      // The change can be an earlier attempt whose response was lost.
      return isSameAcl(current.acl, acl) ? { kind: 'saved' } : { kind: 'conflict', current };
    }
    if (!(error instanceof CallError && error.reason === 'INVALIDACL')) throw error;
    const stored = new Set(base.acl.map(keyOf));
    const messages: (string | null)[] = [];
    for (const entry of acl) messages.push(stored.has(keyOf(entry)) ? null : await rejectionOf(path, entry, aversion));
    return { kind: 'invalid', error, messages };
  }
}

/**
 * Asks the server whether one entry is invalid, because its error for a whole ACL does not name the entry. The server validates an ACL
 * before it checks the version, so a request with a version that is a billion changes away validates the entry and writes nothing.
 */
async function rejectionOf(path: string, entry: Json.Acl, aversion: number): Promise<string | null> {
  const error = await callInOrder('SetAcl', { path, acl: [entry], aversion: (aversion ^ 0x40000000) & 0x7fffffff }).catch(
    (error: unknown) => error,
  );
  if (!(error instanceof CallError && error.reason === 'INVALIDACL')) return null;
  const { scheme, id = '' } = entry.identity ?? {};
  if (scheme === 'ip') return `${id} is not an IP address or CIDR range. Enter an ID such as 10.0.0.7 or 10.0.0.0/8.`;
  return `The server rejected this entry. ${error.message}`;
}

export interface Lockout {
  readonly losesAdmin: boolean;
  readonly identities: readonly Json.Identity[];
}

/** Returns null unless the console's caller may lose the admin or read permission by replacing `stored` with `acl`. */
export async function lockoutBy(acl: readonly Json.Acl[], stored: readonly Json.Acl[]): Promise<Lockout | null> {
  const { identities } = await callInOrder('WhoAmI', {});
  const lost = (grantedBy(stored, identities, stored) | permissions.Admin) & ~grantedBy(acl, identities, stored);
  return (lost & (permissions.Admin | permissions.Read)) === 0 ? null : { losesAdmin: (lost & permissions.Admin) !== 0, identities };
}
