import type { PartSink } from '@grove/engine';
import type { FollowHoldersRequest, HoldRequest, HoldResponse } from '@grove/wire';
import { FollowCall } from './follow-call';
import { HoldCall } from './hold-call';
import { LockNodeCache } from './lock-node-cache';
import { LockNodeCreator } from './lock-node-creator';
import type { RecipeServiceDeps } from './deps';
import { PathQueues } from './path-queues';
import type { RecipeServicePorts, Result, CallerAuth } from './ports';
import { TreeCalls } from './tree-calls';

/**
 * Implements RecipeService (locks, leader election and service discovery) on one replica. It keeps no state that another replica would
 * need: a caller's only state is its lock node and its session, and any replica can find both from the caller's ID.
 */
export class RecipeService {
  private readonly deps: RecipeServiceDeps;

  constructor(ports: RecipeServicePorts) {
    const calls = new TreeCalls(ports);
    const queues = new PathQueues(ports, calls);
    this.deps = { ports, calls, queues, nodeCreator: new LockNodeCreator(ports, calls), nodeCache: new LockNodeCache() };
  }

  /** The number of lock queues that are currently in memory. */
  get pathsInUse(): number {
    return this.deps.queues.size;
  }

  /** Handles a Hold RPC, which acquires or renews a lock. Calls `reply` once, unless the call is cancelled first. */
  hold(request: HoldRequest, auth: CallerAuth, reply: (result: Result<HoldResponse>) => void): { cancel(): void } {
    const call = new HoldCall(this.deps, request, auth, reply);
    call.start();
    return call;
  }

  follow(request: FollowHoldersRequest, auth: CallerAuth, sink: PartSink): { cancel(): void } {
    const call = new FollowCall(this.deps, request, auth, sink);
    call.start();
    return call;
  }
}
