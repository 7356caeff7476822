import { ErrorCode } from '@grove/wire';
import type { QueryFailure } from './query-protocol';

const MIB = 1024 * 1024;
/** The default limit is a share of the memory above a replica's fixed overhead, and comes out of the part that data may not use. */
const DEFAULT = { overheadBytes: 200 * MIB, share: 1 / 8, minBytes: 32 * MIB, maxBytes: 1024 * MIB };
/** A query estimates the size of its own state. This allows for the error of that estimate, and for its file buffers and responses. */
const MARGIN = { factor: 1.25, bytes: 24 * MIB };
/** Room on the heap for the program itself, and for growth between two measurements. */
const HEAP_EXTRA_BYTES = 64 * MIB;

/** Returns the memory limit for queries, given `--history-query-memory-bytes` and the memory available to the replica. */
export function queryMemoryBytes(setting: number, processBytes: number): number {
  if (setting > 0) return setting;
  const share = Math.floor((processBytes - DEFAULT.overheadBytes) * DEFAULT.share);
  return Math.min(DEFAULT.maxBytes, Math.max(DEFAULT.minBytes, share));
}

/** Returns the measured memory use above which the query process ends a query. */
export function measuredBytesMax(memoryMaxBytes: number): number {
  return memoryMaxBytes * MARGIN.factor + MARGIN.bytes;
}

/** Returns the heap limit of the query process, at which V8 aborts it. */
export function heapMegabytesMax(memoryMaxBytes: number): number {
  return Math.ceil((measuredBytesMax(memoryMaxBytes) + HEAP_EXTRA_BYTES) / MIB);
}

/** Returns the failure of a query that ran out of memory while `running` queries, including itself, shared the limit. */
export function outOfMemory(memoryMaxBytes: number, running: number): QueryFailure {
  const limit = `the memory limit of ${memoryMaxBytes} bytes`;
  return running > 1
    ? { code: ErrorCode.THROTTLEDOP, message: `the history queries in progress have reached ${limit}: retry later` }
    : {
        code: ErrorCode.LISTTOOLONG,
        message: `the query exceeds ${limit}: query a smaller subtree, or increase --history-query-memory-bytes`,
      };
}
