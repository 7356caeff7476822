import type { Readable, Writable } from 'node:stream';
import type { Caller } from '@grove/engine';
import type { ReadScheduler } from '@grove/http2';
import type { Call, CallFailure, CallHandler, Method } from '../grpc/grpc-call';
import { decodeOpening, encodeFailure } from './relay-codec';
import { RecordKind, RelayReader, RelayWriter } from './relay-records';

const RECORDS_WITHOUT_CLOCK = 16;

/** Runs in the replica process and receives the calls that one worker process forwards. Methods see these calls as if they were local. */
export class RelayedCalls {
  private readonly calls = new Map<number, RelayedCall>();
  private readonly reader = new RelayReader((kind, number, payload) => this.take(kind, number, payload));
  private readonly writer: RelayWriter;
  private isFlushDue = false;
  private isLost = false;

  constructor(
    private readonly from: Readable,
    private readonly to: Writable,
    private readonly methods: ReadonlyMap<string, Method>,
    private readonly turns: ReadScheduler,
    private readonly onStalled: () => void,
  ) {
    this.writer = new RelayWriter((bytes) => {
      to.write(bytes);
      return to.writableLength === 0;
    });
    // Ignore pipe errors, because the worker's exit is handled separately.
    for (const pipe of [from, to]) pipe.on('error', () => undefined);
    from.on('data', (chunk: Buffer) => {
      this.reader.push(chunk);
      if (turns.isFree) turns.read(this);
      else this.waitForTurn();
    });
  }

  resumeReading(): void {
    for (let records = 1; !this.isLost && this.reader.next(); records++) {
      if (records % RECORDS_WITHOUT_CLOCK === 0 && this.turns.isOver) return this.waitForTurn();
    }
    if (this.from.isPaused()) this.from.resume();
  }

  send(kind: number, number: number, payload?: Uint8Array): void {
    if (this.isLost) return;
    this.writer.add(kind, number, payload);
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    process.nextTick(this.flush);
  }

  /** Closes all calls after the worker has exited. */
  closeAll(): void {
    this.isLost = true;
    this.from.destroy();
    this.to.destroy();
    for (const call of this.calls.values()) call.over();
    this.calls.clear();
  }

  private readonly flush = (): void => {
    this.isFlushDue = false;
    this.writer.flush();
  };

  private waitForTurn(): void {
    this.from.pause();
    this.turns.later(this);
  }

  private take(kind: number, number: number, payload: Buffer): void {
    if (kind === RecordKind.stalled) return this.onStalled();
    if (kind === RecordKind.open) {
      const { path, caller } = decodeOpening(payload);
      const call = new RelayedCall(this, number, caller);
      this.calls.set(number, call);
      call.begin(this.methods.get(path));
      return;
    }
    this.calls.get(number)?.take(kind, payload);
    if (kind === RecordKind.gone) this.calls.delete(number);
  }
}

class RelayedCall implements Call {
  private state: 'open' | 'ended' | 'over' = 'open';
  private handler: CallHandler | undefined;
  /** Pending write callbacks, oldest first, starting at `head`. */
  private unwritten: (() => void)[] = [];
  private head = 0;

  constructor(
    private readonly relay: RelayedCalls,
    private readonly number: number,
    readonly caller: Caller,
  ) {}

  begin(method: Method | undefined): void {
    this.handler = method?.(this);
    if (this.state === 'over') this.handler?.onClose();
  }

  take(kind: number, payload: Buffer): void {
    if (kind === RecordKind.written) this.onWritten();
    else if (kind === RecordKind.gone) this.over();
    else if (this.state !== 'open') return;
    else if (kind === RecordKind.message) this.handler?.onMessage(payload);
    else if (kind === RecordKind.inputClosed) this.handler?.onInputClosed?.();
    else this.handler?.onEnd();
  }

  write(message: Uint8Array, written?: () => void): void {
    if (this.state !== 'open') return;
    if (written !== undefined) this.unwritten.push(written);
    this.relay.send(written === undefined ? RecordKind.message : RecordKind.countedMessage, this.number, message);
  }

  end(): void {
    this.finish(RecordKind.end);
  }

  fail(failure: CallFailure): void {
    this.finish(RecordKind.fail, encodeFailure(failure));
  }

  abort(): void {
    if (this.state !== 'over') this.relay.send(RecordKind.gone, this.number);
    this.over();
  }

  drainConnection(): void {
    this.relay.send(RecordKind.drainConnection, this.number);
  }

  over(): void {
    if (this.state === 'over') return;
    this.state = 'over';
    this.handler?.onClose();
  }

  private finish(kind: number, payload?: Uint8Array): void {
    if (this.state !== 'open') return;
    this.state = 'ended';
    this.relay.send(kind, this.number, payload);
  }

  private onWritten(): void {
    const written = this.unwritten[this.head++];
    if (this.head * 2 >= this.unwritten.length) {
      this.unwritten = this.unwritten.slice(this.head);
      this.head = 0;
    }
    written?.();
  }
}
