import { Right, type Acl } from '@grove/typescript';
import { usageError } from '../errors/cli-error';

/** Parses and formats ACLs in the syntax of ZooKeeper's CLI: comma-separated `scheme:id:permissions` entries. */

/** Permission letters, in output order. */
const letters = [
  ['c', Right.create],
  ['d', Right.delete],
  ['r', Right.read],
  ['w', Right.write],
  ['a', Right.admin],
] as const;

export function formatPermissions(permissions: number): string {
  return letters.map(([letter, right]) => ((permissions & right) === 0 ? '' : letter)).join('');
}

export function formatAcl(acl: Acl): string {
  return `${acl.identity.scheme}:${acl.identity.id}:${formatPermissions(acl.rights)}`;
}

/**
 * Parses a comma-separated list of ACL entries. An ID can contain commas (certificate subjects) and colons (IPv6 addresses), so a comma
 * ends an entry only if it follows the permission letters.
 */
export function parseAcl(text: string): Acl[] {
  const list: Acl[] = [];
  let unparsed = text;
  while (unparsed !== '') {
    const [matched, scheme, id, permissions] = /^([^:,]+):(.*?):([cdrwa]+)(?:,|$)/s.exec(unparsed) ?? [];
    if (matched === undefined || scheme === undefined || id === undefined || permissions === undefined) break;
    list.push({
      rights: letters.reduce((sum, [letter, right]) => (permissions.includes(letter) ? sum | right : sum), 0),
      identity: { scheme: scheme.trim(), id },
    });
    unparsed = unparsed.slice(matched.length);
    if (unparsed === '' && matched.endsWith(',')) break;
    if (unparsed === '') return list;
  }
  throw usageError(
    `invalid ACL "${text}"; expected SCHEME:ID:RIGHTS,... where RIGHTS is any of the letters cdrwa (for example world:anyone:r,auth::cdrwa)`,
  );
}
