import type { EngineApi, EngineOptions } from '@grove/engine';
import type { BarrierWaiter } from '@grove/engine/internal/reads/read-barrier';
import { contextOf } from '@grove/engine/testing/engine-context';
import type { DurableLog } from '../environment/durable-log';
import type { Report } from '../violation';

/**
 * The engine's private queues and buffers. They are inspected directly, so that the check does not depend on the engine's own accounting.
 */
interface EngineBuffers {
  readonly proposer: { readonly waitingBytes: number };
  readonly forwarder: { readonly pendingBytes: number; readonly pendingCount: number };
  readonly unary: { readonly pending: { readonly pending: ReadonlyMap<number, unknown> } };
  readonly barrier: {
    readonly queued: readonly BarrierWaiter[];
    readonly waiting: readonly unknown[];
    readonly inFlight: ReadonlyMap<number, readonly BarrierWaiter[]>;
  };
  readonly tree: { readonly state: { readonly history: { readonly heldBytes: number }; readonly requestIds: { readonly count: number } } };
}

/**
 * The amount by which a queue may exceed its limit. Limits are checked before writes are admitted, so one batch of writes can overshoot a
 * limit.
 */
const OVERSHOOT_BYTES = 512 * 1024;
/** The watch history can exceed its limit by up to one segment. */
const HISTORY_SEGMENT_BYTES = 64 * 1024;
const REQUEST_IDS_MAX = 100_000;
/** Even an idle leader has about one session report per member that waits for the next heartbeat round. */
const WAITING_REPORTS_MAX = 20;

/**
 * Checks that queues, backlogs, stored responses and logs stay within their configured limits, and that queues are empty when the cluster
 * is idle.
 */
export class MemoryBounds {
  constructor(
    private readonly report: Report,
    private readonly options: EngineOptions,
  ) {}

  /** Called after each event loop iteration that changed state. */
  onTick(replica: number, engine: EngineApi): void {
    const buffers = buffersOf(engine);
    if (buffers === null) return;
    const { options } = this;
    const held: readonly (readonly [string, number, number])[] = [
      ['bytes of forwarded writes', buffers.forwarder.pendingBytes, options.maxPendingBytes + OVERSHOOT_BYTES],
      ['bytes waiting to be proposed', buffers.proposer.waitingBytes, options.maxWaitingBytes + OVERSHOOT_BYTES],
      ['bytes of watch history', buffers.tree.state.history.heldBytes, options.historyMaxBytes + HISTORY_SEGMENT_BYTES],
      ['request ids', buffers.tree.state.requestIds.count, REQUEST_IDS_MAX],
    ];
    for (const [label, found, bound] of held) {
      if (!(found <= bound)) this.report('bounded memory', `replica ${replica} holds ${found} ${label}, more than ${bound}`);
    }
  }

  /**
   * Checks that a slow client is disconnected when its backlog reaches the limit. The check allows extra bytes for the events replayed to a
   * resumed watch, which are bounded by the size of the watch history.
   */
  onBacklog(replica: number, backlogBytes: number, frameBytes: number): void {
    const bound = this.options.maxClientBacklogBytes + frameBytes + 4 * this.options.historyMaxBytes;
    if (backlogBytes > bound) {
      this.report('bounded memory', `replica ${replica} has a backlog of ${backlogBytes} bytes for one client, more than ${bound}`);
    }
  }

  /** Checks that nothing is left pending after all requests have completed, and that the log has been compacted. */
  onIdle(replica: number, engine: EngineApi, log: DurableLog | undefined): void {
    const buffers = buffersOf(engine);
    if (buffers === null) return;
    const { barrier } = buffers;
    const readers = [barrier.queued, ...barrier.inFlight.values()].flat();
    const reports = readers.filter(({ canWait }) => canWait === true).length;
    const left: readonly (readonly [string, number])[] = [
      ['forwarded entries', buffers.forwarder.pendingCount],
      ['unary calls', buffers.unary.pending.pending.size],
      ['pending reads', readers.length + barrier.waiting.length - Math.min(reports, WAITING_REPORTS_MAX)],
    ];
    for (const [label, found] of left) {
      if (found !== 0)
        this.report('bounded memory', `replica ${replica} still holds ${found} ${label} although all requests have completed`);
    }
    const kept = this.options.logKeepEntries + 3 * this.options.snapshotEveryEntries + 500;
    const entries = log === undefined || log.blocks[0] === undefined ? 0 : log.lastIndex - log.blocks[0].firstIndex;
    if (entries > kept) this.report('bounded memory', `replica ${replica} keeps ${entries} log entries, more than ${kept}`);
  }
}

function buffersOf(engine: EngineApi): EngineBuffers | null {
  return contextOf(engine) as EngineBuffers | null;
}
