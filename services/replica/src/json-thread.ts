import { GrpcStatus } from '@grove/wire';
import { LazyWorker, RequestTooLargeError, workerScriptPath } from './lazy-worker';
import type { JsonConversionResult, JsonConversionRequest, JsonTask } from './json-worker';

/** Idle time after which the worker exits. It is long enough to keep the worker running for a script that polls every minute. */
const IDLE_TIMEOUT_MS = 300_000;
/** Heap limit of the worker. It is enough to convert a maximum-size message that consists of a list of objects. */
const HEAP_MEGABYTES_MAX = 512;
/** Estimated memory overhead of a queued conversion. */
const TASK_OVERHEAD_BYTES = 256;
/** Queue size above which callers must apply backpressure. */
const FULL_BYTES = 4 * 1024 * 1024;

/**
 * Maximum number of conversions in flight. Node.js delivers all of a worker's available results in a single event loop iteration, so
 * without a limit that iteration could take too long.
 */
const IN_FLIGHT_MAX = 64;

/** The converted bytes, or the gRPC status that the call should fail with. */
export type Converted = { readonly bytes: Buffer } | { readonly code: number; readonly details: string };

export interface JsonThreadOptions {
  readonly file?: string;
  readonly idleTimeoutMs?: number;
  readonly heapMegabytesMax?: number;
  /** Called with the reason if the worker exits unexpectedly. */
  readonly lost?: (reason: string) => void;
}

/**
 * Converts messages between protobuf and JSON in a worker thread (`json-worker.ts`). A large or malicious message would otherwise block the
 * event loop and delay the leader's heartbeats.
 */
export class JsonThread {
  private readonly thread: LazyWorker<Pick<JsonConversionRequest, 'task' | 'path'>, JsonConversionResult>;
  private waitingBytes = 0;
  private inFlight = 0;
  private readonly requests: (() => void)[] = [];
  /**
   * Queued response conversions. They run before queued request conversions. Otherwise responses would accumulate, because every converted
   * request produces a response.
   */
  private readonly responses: (() => void)[] = [];

  constructor(options: JsonThreadOptions = {}) {
    this.thread = new LazyWorker({
      file: workerScriptPath('json-worker'),
      idleTimeoutMs: IDLE_TIMEOUT_MS,
      heapMegabytesMax: HEAP_MEGABYTES_MAX,
      ...options,
    });
  }

  get isFull(): boolean {
    return this.waitingBytes > FULL_BYTES;
  }

  /**
   * Converts a message of the method at `path`. Never rejects. The caller must not modify `bytes` until the promise resolves. `isNeeded` is
   * checked just before the conversion starts.
   * Request conversions complete in submission order. All other conversions use a separate queue, which also preserves order.
   */
  async convert(task: JsonTask, path: string, bytes: Uint8Array, isNeeded: () => boolean): Promise<Converted> {
    const costBytes = TASK_OVERHEAD_BYTES + bytes.length;
    this.waitingBytes += costBytes;
    if (this.inFlight < IN_FLIGHT_MAX) this.inFlight += 1;
    else await new Promise<void>((resolve) => (task === 'request' ? this.requests : this.responses).push(resolve));
    try {
      if (!isNeeded()) return { code: GrpcStatus.UNAVAILABLE, details: 'the call ended before its message was converted' };
      const result = await this.thread.request({ task, path }, 'bytes', bytes);
      const converted = result.bytes;
      if (converted !== null) return { bytes: Buffer.from(converted.buffer, converted.byteOffset, converted.byteLength) };
      return { code: task === 'request' ? GrpcStatus.INVALID_ARGUMENT : GrpcStatus.INTERNAL, details: result.problem };
    } catch (error) {
      if (error instanceof RequestTooLargeError) {
        const details = 'not enough memory to convert this message to or from JSON; request less data per call, or use gRPC';
        return { code: GrpcStatus.RESOURCE_EXHAUSTED, details };
      }
      const details = `JSON conversion is unavailable: ${error instanceof Error ? error.message : String(error)}`;
      return { code: GrpcStatus.UNAVAILABLE, details };
    } finally {
      this.waitingBytes -= costBytes;
      // Hand the freed concurrency slot directly to the next queued task, so that a newly submitted task cannot overtake it.
      const next = this.responses.shift() ?? this.requests.shift();
      if (next === undefined) this.inFlight -= 1;
      else next();
    }
  }

  /** Terminates the worker. Pending conversions fail. */
  close(): void {
    this.thread.close();
  }
}
