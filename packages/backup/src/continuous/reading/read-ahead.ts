import type { Block } from '@grove/raft';
import type { LogObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';
import { ObjectError } from '../storage/object-storage';

/** Log objects that are read concurrently, to hide the latency of the storage. */
const OBJECTS_AHEAD = 8;

/** Yields each log object in order with its blocks, or with the reason why it cannot be used. */
export async function* readLogs(
  timeline: Timeline,
  logs: readonly LogObject[],
): AsyncGenerator<readonly [LogObject, Block[] | ObjectError]> {
  const reading: Promise<readonly [LogObject, Block[] | ObjectError]>[] = [];
  const read = async (log: LogObject): Promise<readonly [LogObject, Block[] | ObjectError]> => {
    try {
      return [log, await timeline.readLog(log)];
    } catch (error) {
      if (error instanceof ObjectError) return [log, error];
      throw error;
    }
  };
  for (const log of logs) {
    const result = read(log);
    // Avoid an unhandled rejection if the caller stops before this object.
    result.catch(() => undefined);
    reading.push(result);
    const oldest = reading.length === OBJECTS_AHEAD ? reading.shift() : undefined;
    if (oldest !== undefined) yield await oldest;
  }
  yield* reading;
}
