import type { MemberIndex } from './member-index';
import type { Index, LiveIndexes } from './live-index';
import type { LockNodeCache } from './lock-node-cache';
import type { LockNodeCreator } from './lock-node-creator';
import type { PathQueues } from './path-queues';
import type { RecipeServicePorts } from './ports';
import type { TreeCalls } from './tree-calls';

/** Dependencies shared by all calls on a replica. */
export interface RecipeServiceDeps {
  readonly ports: RecipeServicePorts;
  readonly calls: TreeCalls;
  readonly queues: PathQueues;
  readonly nodeCreator: LockNodeCreator;
  readonly nodeCache: LockNodeCache;
  readonly items: LiveIndexes<Index>;
  readonly barriers: LiveIndexes<MemberIndex>;
}
