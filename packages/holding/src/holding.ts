import type { PartSink } from '@grove/engine';
import type { FollowHoldersRequest, HoldRequest, HoldResponse } from '@grove/wire';
import { FollowCall } from './follow-call';
import { HoldCall } from './hold-call';
import { KnownPlaces } from './known-places';
import { NewPlaces } from './new-places';
import type { HoldingParts } from './parts';
import { PathQueues } from './path-queues';
import type { HoldingPorts, Result, Who } from './ports';
import { TreeCalls } from './tree-calls';

/**
 * Implements RecipeService (locks, leader election and service discovery) on one replica. It holds no state that another replica would
 * need: a caller's state is its lock node and session, and both can be derived from the caller's ID.
 */
export class Holding {
  private readonly parts: HoldingParts;

  constructor(ports: HoldingPorts) {
    const calls = new TreeCalls(ports);
    const queues = new PathQueues(ports, calls);
    this.parts = { ports, calls, queues, newPlaces: new NewPlaces(ports, calls), knownPlaces: new KnownPlaces() };
  }

  /** The number of path queues currently in memory. */
  get pathsInUse(): number {
    return this.parts.queues.size;
  }

  /** Calls `reply` once, unless the call is cancelled first. */
  hold(request: HoldRequest, who: Who, reply: (result: Result<HoldResponse>) => void): { cancel(): void } {
    const call = new HoldCall(this.parts, request, who, reply);
    call.start();
    return call;
  }

  follow(request: FollowHoldersRequest, who: Who, sink: PartSink): { cancel(): void } {
    const call = new FollowCall(this.parts, request, who, sink);
    call.start();
    return call;
  }
}
