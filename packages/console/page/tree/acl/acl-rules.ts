import type { Json } from '@grove/wire';
import { isMasked } from '@grove/wire/client/rights';
import { subjectMistake } from '@grove/access-policy/certificate-subject';

export const permissions = { Read: 1, Write: 2, Create: 4, Delete: 8, Admin: 16 } as const;

export function keyOf({ rights, identity }: Json.Acl): string {
  return `${rights} ${identity?.scheme ?? ''}:${identity?.id ?? ''}`;
}

/** Compares two ACLs, ignoring order and duplicates. */
export function isSameAcl(one: readonly Json.Acl[], other: readonly Json.Acl[]): boolean {
  const textOf = (acl: readonly Json.Acl[]): string => JSON.stringify([...new Set(acl.map(keyOf))].sort());
  return textOf(one) === textOf(other);
}

/** Returns a mistake that the server would accept or report less clearly, or null. Entries that are in `stored` may keep an odd form. */
export function validateEntry(entry: Json.Acl, stored: readonly Json.Acl[]): string | null {
  const { scheme = '', id = '' } = entry.identity ?? {};
  if (isMasked(entry)) return 'The password hash is masked as x, which matches no password. Enter the password or the real hash.';
  if (entry.rights === 0 && !entry.noRights) return 'Select at least one permission, or remove the entry.';
  if (stored.some(({ identity }) => identity?.scheme === scheme && identity.id === id)) return null;
  if (id === '' && scheme !== 'auth') return 'Enter an ID.';
  if (scheme === 'digest' && !/^[^:]+:[A-Za-z0-9+/]{27}=$/.test(id))
    return 'Enter a user name and a password, or an ID of the form USER:HASH with a base64-encoded SHA-1 hash.';
  const hash = id.slice(id.indexOf(':'));
  if (scheme === 'digest' && stored.some(({ identity }) => identity?.scheme === scheme && identity.id.endsWith(hash)))
    return 'This hash belongs to another user name, so the entry would match nobody. Enter the password.';
  return scheme === 'x509' ? subjectMistake(id) : null;
}

/**
 * Returns the permissions that `acl` is known to grant to a caller, given its identities from WhoAmI. Those omit the hash of a digest
 * identity, so a digest entry counts only if it is the user's only ID in `stored`, the ACL under which the caller has access now.
 */
export function grantedBy(acl: readonly Json.Acl[], caller: readonly Json.Identity[], stored: readonly Json.Acl[]): number {
  if (caller.some(({ scheme }) => scheme === 'super')) return 31;
  const has = (scheme: string, id: string): boolean => caller.some((own) => own.scheme === scheme && own.id === id);
  const matches = ({ scheme, id }: Json.Identity): boolean => {
    if (scheme === 'world') return true;
    if (scheme === 'auth') return caller.some((own) => own.scheme !== 'ip' && own.scheme !== 'world');
    if (scheme === 'ip') return caller.some((own) => own.scheme === 'ip' && isInBlock(own.id, id));
    if (scheme !== 'digest') return has(scheme, id);
    const [user = ''] = id.split(':');
    const known = stored.filter(({ identity }) => identity?.scheme === 'digest' && identity.id.startsWith(`${user}:`));
    return has(scheme, user) && known.length > 0 && known.every(({ identity }) => identity?.id === id);
  };
  return acl.reduce((granted, { rights, identity }) => (identity !== undefined && matches(identity) ? granted | rights : granted), 0);
}

/** Evaluates IPv4 blocks. Any other block matches only the identical address. */
function isInBlock(address: string, block: string): boolean {
  const [base = '', bits = '32'] = block.split('/');
  if (![address, base].every((text) => /^\d+(\.\d+){3}$/.test(text))) return address === block;
  const prefixOf = (text: string): number =>
    Math.floor(text.split('.').reduce((value, part) => value * 256 + Number(part), 0) / 2 ** (32 - Number(bits)));
  return prefixOf(address) === prefixOf(base);
}
