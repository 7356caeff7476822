import type { Recipes } from '@grove/typescript/recipes';
import type { ErrorReport, PipelinedOperation } from '../protocol';
import { reportOf, type Call, type Handlers } from './messages';
import { caches } from './recipes';
import { treeHandlers } from './tree';

/** Each function returns the events since its last call, and the error that has ended the watch. */
const polledWatches = new Map<number, () => { events: object[]; watchError?: ErrorReport }>();
/** The session in which each cache was last seen to be loaded. */
const loadedIn = new Map<number, number>();

function start({ op, timeoutMs, ...fields }: PipelinedOperation, call: Call): Promise<object> {
  return treeHandlers[op](fields as never, timeoutMs === undefined ? call : { ...call, signal: AbortSignal.timeout(timeoutMs) });
}

function readCache(handle: number, path: string, grove: Recipes): object {
  const cache = caches.get(handle);
  if (cache === undefined) return {};
  const { sessionId } = grove.client;
  if (cache.isLive || !loadedIn.has(handle)) loadedIn.set(handle, sessionId);
  const znode = cache.get(path);
  return { cached: znode === undefined ? null : { data: znode.data }, cacheReloading: loadedIn.get(handle) !== sessionId };
}

export const pipelineHandlers: Handlers<'pipeline' | 'polledWatch'> = {
  pipeline: async ({ operations, watch = 0, cache = 0, close = false }, call) => {
    const observed = (path: string): object => ({ ...readCache(cache, path, call.grove), ...polledWatches.get(watch)?.() });
    const pending = operations.map(({ unobserved = false, ...operation }) => ({
      path: operation.path,
      unobserved,
      outcome: start(operation, call).then(
        (result) => ({ result }),
        (error: unknown) => ({ error: reportOf(error, call.grove) }),
      ),
    }));
    if (close) await call.grove.close();
    const outcomes: object[] = [];
    for (const { path, unobserved, outcome } of pending) outcomes.push({ ...(await outcome), ...(!unobserved && observed(path)) });
    return { outcomes };
  },
  // Only the watches of the session are ordered with its results. They end with that session.
  polledWatch: async ({ path }, { id, grove: { client }, signal }) => {
    const events: object[] = [];
    let watchError: ErrorReport | undefined;
    await client.addWatch(path, (event) => events.push({ path: event.path, zxid: event.zxid, data: event.data ?? '' }), {
      recursive: true,
      withData: true,
      signal,
      onLost: (error) => (watchError = reportOf(error)),
    });
    polledWatches.set(id, () => {
      if (client.state === 'EXPIRED') watchError ??= { name: 'SESSIONEXPIRED', message: 'the session of the watch has ended' };
      return { events: events.splice(0), ...(watchError !== undefined && { watchError }) };
    });
    return {};
  },
};
