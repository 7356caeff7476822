import { TestCluster, type TestReplica } from '@grove/engine/testing/test-cluster';

/**
 * Counts of the work done by three replicas that run on virtual time. Unlike timings, the counts are deterministic, so tests can detect
 * work added to the hot path.
 */
export interface OperationCounts {
  /** Number of peer messages sent on the log replication channel. */
  messages: number;
  messageBytes: number;
  /** Number of peer messages sent on the control channel: heartbeats, votes and commit notifications. */
  controlMessages: number;
  /**
   * Number of batches written to the key-value stores. Each synced batch, and each write to the journal (the write-ahead log), also counts
   * in `fsyncs`.
   */
  batches: number;
  fsyncs: number;
  journalBytes: number;
  rows: number;
  rowBytes: number;
  tailMarkerWrites: number;
  /** Number of callbacks deferred to the end of an event loop iteration (setImmediate in a real replica). */
  deferred: number;
  /** Total bytes allocated for buffers. `copiedBytes` is the total copied between buffers. */
  allocatedBytes: number;
  copiedBytes: number;
  /** Number of views created over existing buffers. */
  views: number;
}

const NOTHING: OperationCounts = {
  messages: 0,
  messageBytes: 0,
  controlMessages: 0,
  batches: 0,
  fsyncs: 0,
  journalBytes: 0,
  rows: 0,
  rowBytes: 0,
  tailMarkerWrites: 0,
  deferred: 0,
  allocatedBytes: 0,
  copiedBytes: 0,
  views: 0,
};

type Bytes = typeof Uint8Array;

/** A cluster on virtual time that counts I/O and buffer operations while `count` runs. */
export class CountedCluster extends TestCluster {
  private counts: OperationCounts = { ...NOTHING };

  constructor(size: number) {
    super(size);
    const send = this.send.bind(this);
    this.send = (from, to, channel, bytes) => {
      if (channel === 'append') {
        this.counts.messages += 1;
        this.counts.messageBytes += bytes.length;
      } else {
        this.counts.controlMessages += 1;
      }
      send(from, to, channel, bytes);
    };
    const after = this.clock.after.bind(this.clock);
    this.clock.after = (delayMs, fire) => {
      if (delayMs === 0) this.counts.deferred += 1;
      return after(delayMs, fire);
    };
    for (const replica of this.replicas) this.countDisk(replica);
  }

  count(work: () => void): OperationCounts {
    const counts = { ...NOTHING };
    this.counts = counts;
    const restore = [countBuffers(counts)];
    try {
      work();
    } finally {
      for (const undo of restore) undo();
      this.counts = { ...NOTHING };
    }
    return counts;
  }

  private countDisk({ log, tailMarker, journal }: TestReplica): void {
    const append = journal.write.bind(journal);
    journal.write = (pages, offset, done) => {
      this.counts.fsyncs += 1;
      this.counts.journalBytes += pages.length;
      append(pages, offset, done);
    };
    const batch = log.batch.bind(log);
    log.batch = (operations, sync, done) => {
      const { counts } = this;
      counts.batches += 1;
      if (sync) counts.fsyncs += 1;
      counts.rows += operations.length;
      for (const operation of operations) counts.rowBytes += operation.type === 'put' ? operation.value.length : 0;
      batch(operations, sync, done);
    };
    const write = tailMarker.write.bind(tailMarker);
    tailMarker.write = (content, sync, done) => {
      this.counts.tailMarkerWrites += 1;
      if (sync) this.counts.fsyncs += 1;
      write(content, sync, done);
    };
  }
}

/** Instruments the Uint8Array constructor and the typed arrays' copy methods. Returns a function that restores the originals. */
function countBuffers(counts: OperationCounts): () => void {
  const original = globalThis.Uint8Array;
  const undo = [countCopies(original, counts), countCopies(globalThis.Int32Array, counts)];
  globalThis.Uint8Array = new Proxy(original, {
    construct(target, args: unknown[], newTarget) {
      const allocated = Reflect.construct(target, args, newTarget as Bytes) as Uint8Array;
      const [source] = args;
      if (source instanceof ArrayBuffer) counts.views += 1;
      else counts.allocatedBytes += allocated.length;
      if (typeof source === 'object' && !(source instanceof ArrayBuffer)) counts.copiedBytes += allocated.length;
      return allocated;
    },
  });
  return () => {
    globalThis.Uint8Array = original;
    for (const one of undo) one();
  };
}

function countCopies({ prototype, BYTES_PER_ELEMENT: width }: Bytes | typeof Int32Array, counts: OperationCounts): () => void {
  const { set, slice, subarray, copyWithin } = prototype as Uint8Array;
  const methods = {
    set(this: Uint8Array, source: ArrayLike<number>, offset?: number): void {
      counts.copiedBytes += source.length * width;
      set.call(this, source, offset);
    },
    slice(this: Uint8Array, start?: number, end?: number) {
      const part = slice.call(this, start, end);
      counts.allocatedBytes += part.byteLength;
      counts.copiedBytes += part.byteLength;
      return part;
    },
    copyWithin(this: Uint8Array, target: number, start: number, end?: number) {
      counts.copiedBytes += ((end ?? this.length) - start) * width;
      return copyWithin.call(this, target, start, end);
    },
    subarray(this: Uint8Array, begin?: number, end?: number) {
      counts.views += 1;
      return subarray.call(this, begin, end);
    },
  };
  Object.assign(prototype, methods);
  return () => {
    for (const name of Object.keys(methods)) Reflect.deleteProperty(prototype, name);
  };
}
