import { storedAcl } from '@grove/tree';
import type { Acl, ImportedZnode } from '@grove/wire';

export type ZnodeField = Exclude<keyof ImportedZnode, 'path'>;

/** Grove computes the data of these znodes from the actual usage. */
const QUOTA_STATS = /^\/zookeeper\/quota\/.+\/zookeeper_stats$/s;
const SCALAR_FIELDS = [
  'kind',
  'owner',
  'ttlMs',
  'czxid',
  'mzxid',
  'pzxid',
  'ctimeMs',
  'mtimeMs',
  'version',
  'creations',
  'aversion',
] as const;

/** Returns the fields in which two versions of a znode differ. The rest of the Stat follows from these fields and the set of children. */
export function differingFields(one: ImportedZnode, other: ImportedZnode): ZnodeField[] {
  const fields: ZnodeField[] = SCALAR_FIELDS.filter((field) => one[field] !== other[field]);
  if (!isSameData(one.data, other.data) && !QUOTA_STATS.test(one.path)) fields.push('data');
  if (!isSameAcl(storedAcl(one.acl), storedAcl(other.acl))) fields.push('acl');
  return fields;
}

function isSameData(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : Buffer.compare(one, other) === 0;
}

function isSameAcl(one: readonly Acl[], other: readonly Acl[]): boolean {
  return (
    one.length === other.length &&
    one.every(({ rights, identity }, at) => {
      const entry = other[at];
      return entry?.rights === rights && entry.identity.scheme === identity.scheme && entry.identity.id === identity.id;
    })
  );
}
