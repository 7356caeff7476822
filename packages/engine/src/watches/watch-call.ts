import type { Tree } from '@grove/tree';
import { CauseMessage, decodeCursor } from '@grove/wire';
import type { WatchCall } from '../api';
import type { MissedWatch } from '../ports';
import { decodeMirrorCursor } from './mirror-cursor';

/**
 * Maximum interval between responses, even if the state is unchanged. Regular responses let clients distinguish an idle replica from a hung
 * one, and keep proxies with idle timeouts (often 30 to 60 s) from closing the stream.
 */
const BOOKMARK_INTERVAL_MS = { byDefault: 5_000, min: 500, max: 60_000 };

/** Returns the maximum interval between two responses of a stream, given the interval that the client requested. */
export function bookmarkIntervalMs(requestedMs: number): number {
  const { byDefault, min, max } = BOOKMARK_INTERVAL_MS;
  return requestedMs <= 0 ? byDefault : Math.min(max, Math.max(min, requestedMs));
}

/**
 * Returns a copy of the call for the stream to keep. The copy has no credentials, no duplicate event types, and no buffer views that would
 * keep the whole request in memory.
 */
export function detached(call: WatchCall): WatchCall {
  const [startCursor, sessionSecret] = [new Uint8Array(call.startCursor), Uint8Array.from(call.sessionSecret ?? [])];
  return { ...call, credentials: [], types: [...new Set(call.types)], startCursor, sessionSecret };
}

export function watchOf({ path, recursive, types, withData = false, withPreviousData = false }: WatchCall): MissedWatch {
  return { path, recursive, types: types.reduce((mask, type) => mask | (1 << type), 0), withData, withPreviousData };
}

/** Returns the newest zxid that the client has seen. The stream must not start from an older state. */
export function requiredZxidOf(call: WatchCall): number {
  return Math.max(call.minZxid, cursorZxidOf(call) ?? 0);
}

/** Returns the newest zxid that the start cursor reflects, or undefined if there is no valid cursor. */
function cursorZxidOf({ startCursor, initialState }: WatchCall): number | undefined {
  return initialState === true ? decodeMirrorCursor(startCursor)?.newestZxid : decodeCursor(startCursor)?.zxid;
}

/** Returns the reason why a call is invalid, or null. */
export function faultOf(call: WatchCall, tree: Tree): string | null {
  const { initialState = false, maxDepth = 0 } = call;
  if (!tree.isValidPath(call.path)) return CauseMessage.INVALID_PATH;
  if (call.startCursor.length > 0 && cursorZxidOf(call) === undefined) return 'the start cursor of the watch is not valid';
  if (initialState && (call.types.length > 0 || call.withPreviousData === true))
    return 'initial_state cannot be combined with types or with_previous_data';
  if (maxDepth < 0 || (maxDepth > 0 && !(initialState && call.recursive)))
    return 'max_depth must not be negative, and requires initial_state and recursive';
  return null;
}
