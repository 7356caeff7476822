import type { PartSink } from '@grove/engine';
import { queueLayout, type Encodable, type RecipeMethod, type RecipeRequest, type RecipeResponse, type RequestOf } from '@grove/wire';
import type { HoldRequest, HoldResponse } from './hold-messages';
import { enterBarrier, leaveBarrier } from './double-barrier';
import { FollowCall } from './follow-call';
import { HoldCall } from './hold-call';
import { LiveIndexes, type Index } from './live-index';
import { LockNodeCache } from './lock-node-cache';
import { LockNodeCreator } from './lock-node-creator';
import type { RecipeServiceDeps } from './deps';
import { MEMBER_TAG, MemberIndex } from './member-index';
import { Participant } from './participant';
import { PathQueues } from './path-queues';
import type { RecipeServicePorts, Result, CallerAuth } from './ports';
import { runTask, type Task } from './task';
import { TreeCalls } from './tree-calls';
import { removeDeadLetter } from './work-queue/dead-letters';
import { describeQueue } from './work-queue/describe-queue';
import { completeItem, putItem, releaseItem } from './work-queue/item-writes';
import { takeItem } from './work-queue/take-item';

type Handlers = {
  readonly [Method in RecipeMethod]: (caller: Participant, request: RecipeRequest<Method>) => Task<object>;
};

const handlers: Handlers = {
  PutItem: putItem,
  TakeItem: takeItem,
  CompleteItem: completeItem,
  ReleaseItem: releaseItem,
  DescribeQueue: describeQueue,
  RemoveDeadLetter: removeDeadLetter,
  EnterBarrier: enterBarrier,
  LeaveBarrier: leaveBarrier,
};

/**
 * Implements RecipeService on one replica. It keeps no state that another replica would
 * need: a caller's only state is its lock node and its session, and any replica can find both from the caller's ID.
 */
export class RecipeService {
  private readonly deps: RecipeServiceDeps;

  constructor(ports: RecipeServicePorts) {
    const calls = new TreeCalls(ports);
    const queues = new PathQueues(ports, calls);
    const { diagnosis } = ports.engine;
    // The tree keeps the order of a queue's items, so this index only wakes the workers.
    const items = new LiveIndexes<Index>(ports, (path) => ({
      directories: [],
      wakeInMs: () => (diagnosis.itemOrder(path)?.wakeMs ?? Infinity) - diagnosis.clusterTimeMs(),
    }));
    const barriers = new LiveIndexes(ports, (path) => new MemberIndex(diagnosis, path));
    this.deps = { ports, calls, queues, items, barriers, nodeCreator: new LockNodeCreator(ports, calls), nodeCache: new LockNodeCache() };
  }

  /** The number of lock queues and indexes that are currently in memory. */
  get pathsInUse(): number {
    return this.deps.queues.size + this.deps.items.byPath.size + this.deps.barriers.byPath.size;
  }

  /** Handles a Hold RPC, which acquires or renews a lock. Calls `reply` once, unless the call is cancelled first. */
  hold(request: HoldRequest, auth: CallerAuth, reply: (result: Result<HoldResponse>) => void): { cancel(): void } {
    return runTask(new HoldCall(this.deps, request, auth).run(), reply);
  }

  /** Handles a call of a queue or a barrier. Calls `reply` once, unless the call is cancelled first. */
  call<Method extends RecipeMethod>(
    method: Method,
    request: RecipeRequest<Method>,
    auth: CallerAuth,
    reply: (result: Result<Encodable<RecipeResponse<Method>>>) => void,
  ): { cancel(): void } {
    const { deps } = this;
    const { path } = request;
    const znodeOf = (prefix: string): string =>
      method.endsWith('Barrier') ? `${path}/${prefix}${MEMBER_TAG}` : `${queueLayout(path).line}/${prefix}worker`;
    function* serve(caller: Participant): Task<Encodable<RecipeResponse<Method>>> {
      yield* caller.authenticate();
      const response = yield* handlers[method](caller, request);
      return { zxid: deps.ports.engine.appliedZxid, ...response } as Encodable<RecipeResponse<Method>>;
    }
    return runTask(serve(new Participant(deps, request, auth, znodeOf)), reply);
  }

  follow(request: RequestOf<'FollowHolders'>, auth: CallerAuth, sink: PartSink): { cancel(): void } {
    const call = new FollowCall(this.deps, request, auth, sink);
    call.start();
    return call;
  }
}
