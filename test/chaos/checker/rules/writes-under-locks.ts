/** The parents of the lock nodes and of the writes of `guarded-writes.ts`. */
export const GUARDED_LOCK = '/guarded/lock';
export const GUARDED_WRITES = '/guarded/writes';
/** Stands for the lock node in the name of a write that began without a lock. */
export const NO_LOCK = 'none';

export interface GuardedChange {
  readonly type: string;
  readonly path: string;
  readonly zxid: number;
}

/**
 * Each write is a sequential create with the name `WRITER~NUMBER~LOCK_NODE~`. Checks that a write which began under a lock precedes the
 * deletion of that lock node (P12), that none is applied twice (P8), and that every acknowledged write was applied. `changes` are in order.
 */
export function checkWritesUnderLocks(changes: readonly GuardedChange[], acknowledged: readonly string[]): string[] {
  const violations: string[] = [];
  const deletions = new Map(changes.filter(({ type }) => type === 'deleted').map(({ path, zxid }) => [path, zxid]));
  const applied = new Map<string, string>();
  for (const { type, path, zxid } of changes) {
    if (type !== 'created' || !path.startsWith(`${GUARDED_WRITES}/`)) continue;
    const write = path.slice(0, path.lastIndexOf('~'));
    const deletedZxid = deletions.get(`${GUARDED_LOCK}/${path.split('~')[2] ?? ''}`) ?? Infinity;
    if (zxid >= deletedZxid)
      violations.push(`writes under locks: ${path} has zxid ${zxid}, but its lock node was deleted at zxid ${deletedZxid}`);
    if (applied.has(write)) violations.push(`exactly once: ${write} was applied twice`);
    applied.set(write, path);
  }
  const paths = new Set(changes.map(({ path }) => path));
  for (const path of acknowledged) if (!paths.has(path)) violations.push(`exactly once: ${path} was acknowledged, but not applied`);
  return violations;
}
