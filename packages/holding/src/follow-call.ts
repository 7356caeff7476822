import type { PartSink, TimerHandle } from '@grove/engine';
import { encodeHoldersList, type FollowHoldersRequest } from '@grove/wire';
import type { HoldingParts } from './parts';
import { childOf, type DetailedList, type PathQueue, type QueueListener } from './path-queue';
import { PlaceOrder } from './place-order';
import type { Failure, Result, Who } from './ports';

/** The minimum interval between two lists. It grows with the list: 10,000 holders are sent at most every two seconds. */
const GAP_MS = 100;
const HOLDERS_PER_MS = 5;
/** The maximum interval between two lists. A list also serves as a heartbeat and carries changes to lock node data. */
const EVERY_MS = 5_000;
const LOOK_AGAIN_MS = 500;
const NO_BYTES = new Uint8Array(0);

/**
 * One FollowHolders stream. A list is sent only after the client has consumed the previous one, so a slow client does not accumulate
 * memory.
 */
export class FollowCall implements QueueListener {
  private queue: PathQueue | null = null;
  private timer: TimerHandle | null = null;
  private isOver = false;
  private isReading = false;
  private hasNews = true;
  private sentMs = -Infinity;
  private gapMs = GAP_MS;

  constructor(
    private readonly parts: HoldingParts,
    private readonly request: FollowHoldersRequest,
    private readonly who: Who,
    private readonly sink: PartSink,
  ) {}

  start(): void {
    const { request, who, parts } = this;
    const { path, minZxid } = request;
    const look = (): void => {
      parts.queues.look(
        path,
        minZxid,
        who,
        this.wanted(({ queue }) => {
          this.queue = queue;
          queue.subscribe(this);
          this.tell();
        }),
      );
    };
    parts.calls.reach(minZxid, path, who, this.wanted(look));
  }

  cancel(): void {
    this.isOver = true;
    if (this.timer !== null) this.parts.ports.clock.clearTimer(this.timer);
    this.queue?.unsubscribe(this);
  }

  onOrder(): void {
    this.hasNews = true;
    this.tell();
  }

  onFailure({ code, message, retryAfterMs }: Failure): void {
    if (this.isOver) return;
    this.cancel();
    this.sink.end(code, message, retryAfterMs);
  }

  private tell(): void {
    if (this.isOver || this.isReading || this.queue === null) return;
    const dueInMs = this.sentMs + (this.hasNews ? this.gapMs : EVERY_MS) - this.parts.ports.clock.nowMs();
    if (dueInMs > 0 || this.sink.backlogBytes() > 0) {
      this.tellIn(Math.max(dueInMs, this.sink.backlogBytes() > 0 ? LOOK_AGAIN_MS : 0));
      return;
    }
    this.isReading = true;
    this.hasNews = false;
    this.queue.details((result) => {
      this.isReading = false;
      this.wanted((list: DetailedList) => this.send(list))(result);
    });
  }

  private send(list: DetailedList): void {
    const { path, limit } = this.request;
    let message = list.messages.get(limit);
    if (message === undefined) {
      message = messageOf(path, limit, list);
      list.messages.set(limit, message);
    }
    this.sentMs = this.parts.ports.clock.nowMs();
    this.gapMs = Math.max(GAP_MS, list.children.length / HOLDERS_PER_MS);
    this.sink.send(message);
    this.tell();
  }

  private tellIn(ms: number): void {
    const { clock } = this.parts.ports;
    if (this.timer !== null) clock.clearTimer(this.timer);
    this.timer = clock.setTimer(ms, () => {
      this.timer = null;
      this.tell();
    });
  }

  private wanted<T>(then: (value: T) => void): (result: Result<T>) => void {
    return (result) => {
      if (this.isOver) return;
      if (result.ok) then(result.value);
      else this.onFailure(result);
    };
  }
}

function messageOf(path: string, limit: number, { children, zxid }: DetailedList): Uint8Array {
  const byName = new Map(children.map((child) => [child.name, child]));
  const order = new PlaceOrder([...byName.keys()], zxid, true);
  const told = limit > 0 ? order.nodes.slice(0, limit) : order.nodes;
  const holders = told.map(({ name }, at) => {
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
  return encodeHoldersList({ holders, count: order.nodes.length, zxid });
}
