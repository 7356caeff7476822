import { bookmarkIntervalMs, type PartSink, type TimerHandle } from '@grove/engine';
import { LockQueue } from './lock-rules';
import { ErrorCode, encodeMessage, type RequestOf } from '@grove/wire';
import type { RecipeServiceDeps } from './deps';
import { childOf, type DetailedList, type PathQueue, type QueueListener } from './path-queue';
import type { QueueView } from './path-queues';
import type { Failure, Result, CallerAuth } from './ports';
import { fail, runTask, valueOf, type Task } from './task';
import { chargeWait } from './wait-charge';

/**
 * The minimum interval between two responses. The actual interval grows with the number of lock holders: a list of 10,000 holders is sent
 * at most every two seconds.
 */
const SEND_INTERVAL_MS_MIN = 100;
const HOLDERS_PER_MS = 5;
const BACKLOG_POLL_MS = 500;
const NO_BYTES = new Uint8Array(0);

/**
 * Serves one FollowHolders stream. A list of holders is sent only after the client has consumed the previous list, so a slow client does
 * not cause responses to accumulate in memory.
 */
export class FollowCall implements QueueListener {
  private queue: PathQueue | null = null;
  private timer: TimerHandle | null = null;
  private releaseCharge: (() => void) | null = null;
  private isDone = false;
  private isReading = false;
  private hasChanges = true;
  private sentMs = -Infinity;
  private gapMs = SEND_INTERVAL_MS_MIN;

  constructor(
    private readonly deps: RecipeServiceDeps,
    private readonly request: RequestOf<'FollowHolders'>,
    private readonly auth: CallerAuth,
    private readonly sink: PartSink,
  ) {}

  start(): void {
    runTask(
      this.open(),
      this.onSuccess(({ queue }) => {
        this.queue = queue;
        queue.subscribe(this, this.auth);
        this.sendIfDue();
      }),
    );
  }

  cancel(): void {
    if (!this.isDone) this.releaseCharge?.();
    this.isDone = true;
    if (this.timer !== null) this.deps.ports.clock.clearTimer(this.timer);
    this.queue?.unsubscribe(this);
  }

  onOrder(): void {
    this.hasChanges = true;
    this.sendIfDue();
  }

  onFailure({ code, message, retryAfterMs }: Failure): void {
    if (this.isDone) return;
    this.cancel();
    this.sink.end(code, message, retryAfterMs);
  }

  private *open(): Task<QueueView> {
    const { request, auth, deps } = this;
    const { path } = request;
    const { minZxid } = request.call;
    this.releaseCharge = chargeWait(deps.ports, 'follower', request, auth);
    // Charge one read to the caller's rate limit, which the reads of a queue bypass.
    const charged = yield* deps.calls.run({ type: 'exists', path, watch: false }, auth, 'any', { allowReadOnly: true });
    if (charged.code === ErrorCode.THROTTLEDOP) fail(charged);
    yield* deps.calls.waitForZxid(minZxid, path, auth);
    return yield* valueOf((done) => deps.queues.read(path, minZxid, auth, done));
  }

  private sendIfDue(): void {
    if (this.isDone || this.isReading || this.queue === null) return;
    // An unchanged list is resent as a heartbeat, which also delivers any changes to the data of the lock nodes.
    const heartbeatMs = Math.max(this.gapMs, bookmarkIntervalMs(this.request.heartbeatIntervalMs));
    const dueInMs = this.sentMs + (this.hasChanges ? this.gapMs : heartbeatMs) - this.deps.ports.clock.nowMs();
    if (dueInMs > 0 || this.sink.backlogBytes() > 0) {
      this.scheduleSend(Math.max(dueInMs, this.sink.backlogBytes() > 0 ? BACKLOG_POLL_MS : 0));
      return;
    }
    this.isReading = true;
    this.hasChanges = false;
    this.queue.details((result) => {
      this.isReading = false;
      this.onSuccess((list: DetailedList) => this.send(list))(result);
    });
  }

  private send(list: DetailedList): void {
    const { path, limit } = this.request;
    const message = list.messages.getOrInsertComputed(limit, () => encodeList(path, limit, list));
    this.sentMs = this.deps.ports.clock.nowMs();
    this.gapMs = Math.max(SEND_INTERVAL_MS_MIN, list.children.length / HOLDERS_PER_MS);
    this.sink.send(message);
    this.sendIfDue();
  }

  private scheduleSend(ms: number): void {
    const { clock } = this.deps.ports;
    if (this.timer !== null) clock.clearTimer(this.timer);
    this.timer = clock.setTimer(ms, () => {
      this.timer = null;
      this.sendIfDue();
    });
  }

  private onSuccess<T>(callback: (value: T) => void): (result: Result<T>) => void {
    return (result) => {
      if (this.isDone) return;
      if (result.ok) callback(result.value);
      else this.onFailure(result);
    };
  }
}

function encodeList(path: string, limit: number, { children, zxid }: DetailedList): Uint8Array {
  const byName = new Map(children.map((child) => [child.name, child]));
  const order = new LockQueue([...byName.keys()]);
  const included = limit > 0 ? order.nodes.slice(0, limit) : order.nodes;
  const holders = included.map(({ name }, at) => {
    const { stat = null, data = NO_BYTES } = byName.get(name) ?? {};
    return {
      znode: childOf(path, name),
      token: stat?.czxid ?? 0,
      holds: order.ahead(at) === 0,
      data,
      sinceMs: stat?.ctimeMs ?? 0,
      sessionId: stat?.ownerSessionId ?? 0,
    };
  });
  return encodeMessage('FollowHoldersResponse', { holders, count: order.nodes.length, zxid });
}
