import { ErrorCode, WatchEventTypeNumber, decodeWatchResponse, type WatchEventType } from '@grove/wire';
import { Phase, type EventQueue } from '../environment/event-queue';
import { valuesOf, type History, type WatcherRecord } from '../history';
import type { SeededRandom } from '@grove/test-kit';
import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';
import type { Report } from '../violation';

/** The watcher switches replicas if its stream delivers nothing for this long, not even a bookmark (a progress notification). */
const SILENCE_MS_MAX = 3_000;
const CHECK_EVERY_MS = 500;

export interface WatcherPlan {
  readonly path: string;
  readonly recursive: boolean;
  readonly withData: boolean;
  readonly withPreviousData: boolean;
  /** Event types to watch. Empty means all types. */
  readonly types: readonly WatchEventType[];
  readonly delayMsMax: number;
  /** Mean time that the watcher stays connected to one replica before it voluntarily switches to another replica. */
  readonly stayMs: number;
}

/** A client of the Watch RPC that moves between replicas and resumes from its cursor. */
export class StreamWatcher {
  readonly name: string;
  private readonly record: WatcherRecord;
  private cursor: Uint8Array = new Uint8Array(0);
  private seenZxid = 0;
  /** Number of the current stream. Responses from earlier streams are ignored. */
  private stream = 0;
  private isOpen = false;
  private cancel: (() => void) | null = null;
  private lastReceivedMs = 0;
  private bytesInFlight = 0;

  constructor(
    number: number,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly plan: WatcherPlan,
    private readonly history: History,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly onStateExposed: (replica: SimulatedReplica, process: ReplicaProcess, zxid: number) => void,
    private readonly report: Report,
    private readonly trace: Trace,
  ) {
    this.name = `w${number}`;
    const { path, recursive, withData, withPreviousData, types } = plan;
    const identities = [`ip:10.0.2.${number}`];
    this.record = { name: this.name, path, recursive, withData, withPreviousData, types, identities, runs: [] };
    history.watchers.push(this.record);
  }

  /** The zxid up to which all events have been received. */
  get receivedZxid(): number {
    return this.isOpen ? this.seenZxid : 0;
  }

  start(): void {
    this.dial();
    this.check();
    this.leaveLater();
  }

  private leaveLater(): void {
    this.queue.after(this.random.exponential(this.plan.stayMs), null, Phase.io, () => {
      this.leave();
      this.leaveLater();
    });
  }

  private check(): void {
    this.queue.after(CHECK_EVERY_MS, null, Phase.timer, () => {
      this.check();
      if (this.queue.nowMs - this.lastReceivedMs > SILENCE_MS_MAX) this.leave();
    });
  }

  private leave(): void {
    this.cancel?.();
    this.dial();
  }

  private dial(): void {
    const { queue, plan } = this;
    const number = ++this.stream;
    this.isOpen = false;
    this.cancel = null;
    this.lastReceivedMs = queue.nowMs;
    const replica = this.random.pick(this.replicas);
    const { process } = replica;
    if (process === null) return;
    let lastMs = 0;
    const toClient = (action: () => void): void => {
      lastMs = Math.max(lastMs, queue.nowMs + this.delayMs());
      queue.at(lastMs, null, Phase.io, () => {
        if (this.stream === number) action();
      });
    };
    this.bytesInFlight = 0;
    const { cursor } = this;
    if (cursor.length > 0) this.history.streamsResumed++;
    queue.after(this.delayMs(), process, Phase.io, () => {
      const call = process.engine?.openWatch(
        {
          path: plan.path,
          recursive: plan.recursive,
          startCursor: cursor,
          types: plan.types.map((type) => WatchEventTypeNumber[type]),
          minZxid: this.seenZxid,
          withData: plan.withData,
          withPreviousData: plan.withPreviousData,
          caller: { identities: this.record.identities },
        },
        {
          send: (response) => {
            process.effect();
            this.bytesInFlight += response.length;
            const decoded = decodeWatchResponse(response);
            if (decoded !== null) this.onStateExposed(replica, process, Math.max(decoded.zxid, ...decoded.events.map(({ zxid }) => zxid)));
            toClient(() => {
              this.bytesInFlight -= response.length;
              this.onResponse(response, cursor.length === 0);
            });
          },
          backlogBytes: () => this.bytesInFlight,
          end: (code, message) => {
            process.effect();
            toClient(() => this.onEnd(code, message));
          },
        },
      );
      this.cancel = (): void => void queue.after(this.delayMs(), process, Phase.io, () => call?.cancel());
    });
  }

  private onResponse(bytes: Uint8Array, isStart: boolean): void {
    this.lastReceivedMs = this.queue.nowMs;
    const response = decodeWatchResponse(bytes);
    if (response === null) {
      this.report('watch streams', `${this.name} received a response that cannot be decoded`);
      return;
    }
    if (!this.isOpen && isStart) this.record.runs.push({ startZxid: response.zxid, events: [], endZxid: response.zxid });
    this.isOpen = true;
    const run = this.record.runs[this.record.runs.length - 1];
    for (const event of response.events) {
      const { type, path, zxid } = event;
      this.history.streamEvents++;
      run?.events.push({ eventType: type, path, zxid, ...valuesOf(event) });
    }
    if (response.zxid < this.seenZxid - 1) {
      this.report('watch streams', `${this.name} received zxid ${response.zxid} after ${this.seenZxid}`);
    }
    this.seenZxid = Math.max(this.seenZxid, response.zxid);
    if (run !== undefined) run.endZxid = this.seenZxid;
    this.cursor = response.cursor;
  }

  private onEnd(code: number, message: string): void {
    if (this.trace.enabled) this.trace.add(this.name, `stream ended: ${code} ${message}`);
    if (code === ErrorCode.BADARGUMENTS || code === ErrorCode.MARSHALLINGERROR || code === ErrorCode.SESSIONEXPIRED) {
      this.report('watch streams', `${this.name}: stream ended with code ${code}: ${message}`);
    }
    if (code === ErrorCode.COMPACTED) {
      this.history.watchesLost++;
      this.cursor = new Uint8Array(0);
    }
    const number = this.stream;
    this.isOpen = false;
    this.queue.after(this.random.between(10, 100), null, Phase.io, () => {
      if (this.stream === number) this.dial();
    });
  }

  private delayMs(): number {
    return this.random.between(0.05, this.plan.delayMsMax);
  }
}
