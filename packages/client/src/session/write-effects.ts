import type { MultiPart, Operation } from '@grove/wire';

/** Holds the access policy and the quotas, which apply to other paths. */
const SYSTEM_PREFIX = '/zookeeper/';

/** The possible effect of a write, derived from its request without its result. */
export interface WriteEffect {
  /** The paths that it concerns; see `prefixOf`. */
  readonly prefix: string;
  /** `data` changes only the znode itself. `undated` may change a result without setting an mzxid or a pzxid. */
  readonly kind: 'data' | 'dated' | 'undated';
  readonly createsOrDeletes: boolean;
}

/** Returns the string prefix that stands for a znode and its descendants. */
export function prefixOf(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}

/** For the prefixes of two paths, returns true if the paths are equal or one is an ancestor of the other. */
export function overlap(first: string, second: string): boolean {
  return first.startsWith(second) || second.startsWith(first);
}

export function createsEphemeral(operation: Operation | MultiPart | null): boolean {
  if (operation?.type === 'multi') return operation.parts.some(createsEphemeral);
  return operation?.type === 'create' && operation.kind === 'ephemeral';
}

/** Returns the possible effects of a write. Null stands for an unknown write, which may change anything. */
export function effectsOf(write: Operation | MultiPart | null): WriteEffect[] {
  switch (write?.type) {
    case 'multi':
      return write.parts.flatMap(effectsOf);
    case 'check':
    case 'checkNotExists':
    case 'exists':
    case 'getData':
    case 'getChildren':
      return [];
    case 'addAuth':
      return [{ prefix: '/', kind: 'undated', createsOrDeletes: false }];
    default:
  }
  if (write === null || !('path' in write)) return [{ prefix: '/', kind: 'undated', createsOrDeletes: true }];
  const { type, path } = write;
  const createsOrDeletes = type === 'create' || type === 'delete';
  if (path.startsWith(SYSTEM_PREFIX)) return [{ prefix: '/', kind: 'undated', createsOrDeletes }];
  const prefix = write.type === 'create' && write.sequential ? path : prefixOf(path);
  const kind = type === 'setData' ? 'data' : type === 'setAcl' || type === 'advanceSequence' ? 'undated' : 'dated';
  return [{ prefix, kind, createsOrDeletes }];
}
