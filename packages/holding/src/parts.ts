import type { KnownPlaces } from './known-places';
import type { NewPlaces } from './new-places';
import type { PathQueues } from './path-queues';
import type { HoldingPorts } from './ports';
import type { TreeCalls } from './tree-calls';

/** Dependencies shared by all calls on a replica. */
export interface HoldingParts {
  readonly ports: HoldingPorts;
  readonly calls: TreeCalls;
  readonly queues: PathQueues;
  readonly newPlaces: NewPlaces;
  readonly knownPlaces: KnownPlaces;
}
