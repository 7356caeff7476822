import { ErrorCode } from '@grove/wire';
import { pause } from '../cluster/until';
import type { Operation } from './checker/history';
import { RecordedClient, type RecordedResponse } from './recorded-client';
import type { Recorder } from './recorder';
import type { Settings } from './settings';
import { recoveryBoundMs, timelinessBoundMs } from './timeliness';

const DEAD_TIMEOUT_MS_MIN = 2_000;
const PROBE_TIMEOUT_MS = 40_000;
const POLL_MS = 200;

/** The time within which a write must commit: the cluster replaces its leader (P10), and then an up-to-date replica serves the client (P13). */
function writeBoundMs(settings: Settings): number {
  return recoveryBoundMs(settings) + timelinessBoundMs(settings);
}

/**
 * Checks, while faults continue on the other replicas, that the healthy majority at `endpoints` keeps committing writes and expires the
 * session of a dead client. Returns a violation, or null.
 */
export async function probeLiveness(endpoints: readonly string[], recorder: Recorder, settings: Settings): Promise<string | null> {
  const boundMs = writeBoundMs(settings);
  // A leader can stall for almost an election timeout without being replaced. A much shorter session would never complete its write.
  const timeoutMs = Math.max(DEAD_TIMEOUT_MS_MIN, 3 * settings.electionMsMax);
  const writer = new RecordedClient(endpoints, PROBE_TIMEOUT_MS, recorder);
  const stalled = `a write did not commit within ${boundMs} ms`;
  const path = `/dead-${writer.number}`;
  try {
    if (!(await leaveEphemeral(endpoints, recorder, path, timeoutMs, boundMs))) return stalled;
    const expiryBoundMs = 4 * timeoutMs + boundMs;
    for (const endMs = performance.now() + expiryBoundMs; performance.now() < endMs; await pause(POLL_MS)) {
      // The write fails with NONODE once the session has expired.
      const response = await callWithin(writer, { type: 'setData', path, data: writer.data(), version: null }, boundMs);
      if (response === null) return stalled;
      if (response.code === ErrorCode.NONODE) return null;
    }
    return `a dead session with a timeout of ${timeoutMs} ms did not expire within ${expiryBoundMs} ms`;
  } finally {
    writer.abandon();
  }
}

/** Creates an ephemeral znode in a new session, whose client then dies. Returns false if that takes longer than `boundMs`. */
async function leaveEphemeral(
  endpoints: readonly string[],
  recorder: Recorder,
  path: string,
  timeoutMs: number,
  boundMs: number,
): Promise<boolean> {
  // The session is short, so it can expire before its first write.
  for (const endMs = performance.now() + boundMs; performance.now() < endMs;) {
    const client = new RecordedClient(endpoints, timeoutMs, recorder);
    const create = { type: 'create', path, data: client.data(), kind: 'ephemeral', sequential: false } as const;
    const response = await callWithin(client, create, endMs - performance.now());
    client.abandon();
    if (response?.code === ErrorCode.OK) return true;
  }
  return false;
}

async function callWithin(client: RecordedClient, operation: Operation, boundMs: number): Promise<RecordedResponse | null> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<null>((resolve) => (timer = setTimeout(resolve, boundMs, null)));
  return Promise.race([client.call(operation), late]).finally(() => clearTimeout(timer));
}
