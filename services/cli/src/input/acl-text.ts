import { Right } from '@grove/client';
import type { Acl } from '@grove/client';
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

export function formatRights(permissions: number): string {
  return letters.map(([letter, right]) => ((permissions & right) === 0 ? '' : letter)).join('');
}

export function formatAcl(acl: Acl): string {
  return `${acl.identity.scheme}:${acl.identity.id}:${formatRights(acl.rights)}`;
}

/** Padded base64 up to the length of a SHA-1 hash. Released scripts also pass shorter placeholders. */
const PADDED_HASH = /^[A-Za-z0-9+/]{1,27}=$/;
/** The base64 form of a hash of 224 to 512 bits, which ZooKeeper uses if its `digestAlg` is set. */
const LONGER_HASH = /^[A-Za-z0-9+/]{38,86}={0,2}$/;

/** Refuses a digest ID that no login can match. The message omits the hash, because it is probably a password. */
export function checkDigestId(id: string, target: 'grove' | 'zookeeper' = 'grove'): void {
  const [, user, hash = ''] = /^([^:]*):(.*)$/s.exec(id) ?? [];
  if (PADDED_HASH.test(hash) || (target === 'zookeeper' && LONGER_HASH.test(hash))) return;
  const cause =
    hash === 'x'
      ? 'x is the placeholder for a hash that you may not read'
      : 'HASH must be the base64-encoded SHA-1 of USER:PASSWORD, not the password';
  const name = user ?? 'USER';
  throw usageError(
    `no login can match digest:${name}:HASH, because ${cause}. Compute HASH with ` +
      `\`printf %s '${name}:PASSWORD' | openssl dgst -binary -sha1 | openssl base64\`. In a znode's ACL, you can instead write auth::cdrwa and pass --auth digest:${name}:PASSWORD`,
  );
}

/**
 * Parses a comma-separated list of ACL entries. An ID can contain commas (certificate subjects) and colons (IPv6 addresses), so a comma
 * ends an entry only if it follows the permission letters.
 */
export function parseAcl(text: string, target: 'grove' | 'zookeeper' = 'grove'): Acl[] {
  const list: Acl[] = [];
  let unparsed = text;
  while (unparsed !== '') {
    const [matched, scheme, id, rights] = /^([^:,]+):(.*?):([cdrwa]+)(?:,|$)/s.exec(unparsed) ?? [];
    if (matched === undefined || scheme === undefined || id === undefined || rights === undefined) break;
    if (scheme.trim() === 'digest') checkDigestId(id, target);
    list.push({
      rights: letters.reduce((sum, [letter, right]) => (rights.includes(letter) ? sum | right : sum), 0),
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
