import { POLICY_PATH } from '@grove/access-policy';
import { Right, type Acl, type ImportedZnode } from '@grove/wire';
import { PathScan } from '../memory/path-scan';
import { utf8Bytes } from '../memory/utf8';
import { ACL_BYTES_MAX, ACL_ENTRIES_MAX, ACL_ENTRY_HEAD_BYTES } from '../state/acl-table';
import { ANYONE, IDENTITY_BYTES_MAX, parseAnyIdentity } from '../state/identity';
import { RESERVED_PATHS } from '../state/tree-state';
import { TTL_MS_MAX } from '../tree-limits';

/** Grove keeps its own membership in this znode, so an import ignores ZooKeeper's version of it. */
export const CONFIG_PATH = '/zookeeper/config';

const NO_ENTRIES: readonly Acl[] = [];
const scan = new PathScan();

/** Returns an ACL as Grove stores it: without undefined permission bits, and empty if it is the open ACL. */
export function storedAcl(acl: readonly Acl[]): readonly Acl[] {
  const [first] = acl;
  const isOpen = first === undefined || (acl.length === 1 && (first.rights & Right.all) === Right.all && identityText(first) === ANYONE);
  return isOpen ? NO_ENTRIES : acl.map(({ rights, identity }) => ({ rights: rights & Right.all, identity }));
}

export function identityText({ identity }: Acl): string {
  return `${identity.scheme}:${identity.id}`;
}

/** Returns the reason why no cluster can store this znode, or null. Limits that operators can set are not checked. */
export function whyNotImportable(znode: ImportedZnode): string | null {
  const path = utf8Bytes(znode.path);
  return scan.scan(path, 0, path.length, false) ? whyNotStorable(znode) : 'its path is invalid';
}

/** Like `whyNotImportable`, for a znode whose path is known to be valid. */
export function whyNotStorable(znode: ImportedZnode): string | null {
  const { path, kind, owner, ttlMs } = znode;
  if (path === POLICY_PATH) return 'Grove stores its access policy at this path';
  if (RESERVED_PATHS.includes(path) && kind !== 'persistent') return 'this built-in znode must be persistent';
  if ((kind === 'ephemeral') !== (owner !== 0n)) return 'an ephemeral znode must have an owner, and no other znode may have one';
  if (kind === 'ttl' ? ttlMs < 1 || ttlMs > TTL_MS_MAX : ttlMs !== 0) return `a TTL of ${ttlMs} ms is invalid for a ${kind} znode`;
  for (const number of [znode.czxid, znode.mzxid, znode.pzxid, znode.ctimeMs, znode.mtimeMs]) {
    if (!Number.isSafeInteger(number) || number < 0) return `its Stat contains the zxid or time ${number}, which is not from 0 to 2^53`;
  }
  return whyInvalid(znode.acl);
}

function whyInvalid(acl: readonly Acl[]): string | null {
  if (acl.length > ACL_ENTRIES_MAX) return `its ACL has ${acl.length} entries, and the limit is ${ACL_ENTRIES_MAX}`;
  let bytes = 0;
  for (const entry of acl) {
    const text = identityText(entry);
    const { length } = utf8Bytes(text);
    if (length > IDENTITY_BYTES_MAX) return `its ACL has an identity of ${length} bytes, and the limit is ${IDENTITY_BYTES_MAX}`;
    if (entry.identity.scheme.includes(':') || parseAnyIdentity(text) === null) {
      return `its ACL has an identity with the scheme ${JSON.stringify(entry.identity.scheme)}, which is unknown or has an invalid ID`;
    }
    bytes += ACL_ENTRY_HEAD_BYTES + length;
  }
  return bytes > ACL_BYTES_MAX ? `its ACL takes ${bytes} bytes, and the limit is ${ACL_BYTES_MAX}` : null;
}
