import { AsyncLocalStorage } from 'node:async_hooks';
import type { WatchStream } from '@grove/typescript';
import { HoldLostError, type Cache, type Hold, type Recipes } from '@grove/typescript/recipes';
import type { ErrorReport, HandleResults, LockRequest } from '../protocol';
import { bytes, reportOf, send, type Call, type Handlers } from './messages';

const EVENT_TYPES = { created: 'created', dataChanged: 'changed', deleted: 'deleted', childrenChanged: 'children' };

/** The operations that each open handle supports. */
export const handles = new Map<number, Partial<Record<keyof HandleResults, (fields: never) => unknown>>>();
export const caches = new Map<number, Cache>();

function countHits(count: number, isHit: (round: number) => boolean): HandleResults['lookUp'] {
  let found = 0;
  for (let round = 0; round < count; round++) if (isHit(round)) found++;
  return { found };
}

function nodesOf(cache: Cache): Record<string, Uint8Array> {
  return Object.fromEntries([...cache.values()].map(({ path, data }) => [path, data]));
}

/** Returns a function that reports whether a cache or discovery is live, and otherwise its latest failure. */
function followStatus(grove: Recipes, path: string, view: { readonly isLive: boolean }): () => HandleResults['inspect'] {
  let error: ErrorReport | null = null;
  grove.onEvent((event) => {
    if (event.type === 'failed' && event.path === path) error = reportOf(event.error);
  });
  return () => (view.isLive ? { live: true, error: null } : { live: false, error });
}

async function forwardEvents(handle: number, stream: WatchStream, resume: boolean): Promise<void> {
  try {
    for await (const { type, path, zxid, data = '', cursor } of stream)
      send({ handle, event: 'change', type: EVENT_TYPES[type], path, zxid, data, cursor });
  } catch (error) {
    const report = reportOf(error);
    send({ handle, event: 'failed', error: report });
    if (resume && report.name === 'NOAUTH') void forwardEvents(handle, stream, resume);
  }
}

function withLock(
  { path, kind, permits = 0, data = '', naming, waitMs }: LockRequest,
  call: Call,
  work: (hold: Hold) => Promise<void>,
): Promise<void> {
  const { grove, signal } = call;
  const options = { signal, ...(naming !== undefined && { naming }), ...(waitMs !== undefined && { timeoutMs: waitMs }) };
  if (kind === 'read') return grove.readLock(path, work, options);
  if (kind === 'write') return grove.writeLock(path, work, options);
  if (kind === 'semaphore') return grove.semaphore(path, permits, work, options);
  if (kind === 'leader') {
    // `elect` would campaign again after a loss.
    const loss = new AbortController();
    const oneTerm = (hold: Hold): Promise<void> => work(hold).finally(() => hold.signal.aborted && loss.abort(hold.signal.reason));
    return grove.elect(path, oneTerm, { ...options, data: bytes(data), signal: AbortSignal.any([signal, loss.signal]) });
  }
  return grove.lock(path, work, options);
}

export const recipeHandlers: Handlers<'watch' | 'cache' | 'discover' | 'lock' | 'nestedLock' | 'leader' | 'register'> = {
  watch: async ({ path, recursive = false, cursor, resume = false, unattended = false }, { id, grove, signal }) => {
    if (unattended) {
      const watch = await grove.client.addWatch(path, () => undefined, { recursive, signal });
      handles.set(id, { stop: () => watch.remove() });
      return {};
    }
    const stream = grove.client.watchStream(path, {
      recursive,
      withData: true,
      signal,
      ...(cursor !== undefined && { startCursor: bytes(cursor) }),
    });
    await stream.live();
    handles.set(id, { stop: () => stream.return() });
    // A stream does not end with its client.
    grove.closing.addEventListener('abort', () => void stream.return());
    void forwardEvents(id, stream, resume);
    return {};
  },
  cache: async ({ path, snapshots = false }, { id, grove, signal }) => {
    const cache = await grove.cache(path, { signal });
    caches.set(id, cache);
    cache.onChange((change) =>
      send({
        handle: id,
        event: 'cacheChange',
        path: change.path,
        data: change.znode?.data ?? null,
        ...(snapshots && { nodes: nodesOf(cache) }),
      }),
    );
    const status = followStatus(grove, path, cache);
    handles.set(id, {
      cached: () => ({ nodes: nodesOf(cache) }),
      inspect: (read: { path?: string }) => ({ ...status(), ...(read.path !== undefined && { data: cache.get(read.path)?.data ?? null }) }),
      lookUp: (read: { path: string; count: number }) =>
        countHits(read.count, () => cache.get(read.path) !== undefined && cache.children(read.path).length > 0),
      stop: () => cache.close(),
    });
    return {};
  },
  discover: async ({ path }, { id, grove, signal }) => {
    const discovery = await grove.discover(path, { signal });
    handles.set(id, {
      inspect: followStatus(grove, path, discovery),
      instances: () => ({ instances: discovery.instances.map(({ data }) => data) }),
      lookUp: ({ count }: { count: number }) =>
        countHits(count, (round) => {
          const { instances } = discovery;
          return instances[round % instances.length] !== undefined;
        }),
      stop: () => discovery.close(),
    });
    return {};
  },
  lock: (fields, call) =>
    new Promise((acquired, failed) => {
      const finished: Promise<void> = withLock(fields, call, (hold) => {
        const { signal, token, znode } = hold;
        signal.addEventListener('abort', () => {
          if (signal.reason instanceof HoldLostError && signal.reason.lost !== 'released') send({ handle: call.id, event: 'lost' });
        });
        return new Promise((leave) => {
          const release = (): Promise<void> => {
            leave();
            return finished;
          };
          // Closing waits for this function.
          const { closing } = call.grove;
          for (const each of [signal, closing]) each.addEventListener('abort', () => signal.aborted && closing.aborted && leave());
          handles.set(call.id, { held: () => ({ held: hold.isHeld, token }), release });
          acquired({ token, znode });
        });
      });
      finished.catch(failed);
    }),
  nestedLock: async ({ outer, inner, afterRelease = false }, call) => {
    const acquireInner = (): Promise<void> => withLock(inner, call, () => Promise.resolve());
    let inHolder = AsyncLocalStorage.snapshot();
    await withLock(outer, call, async () => {
      inHolder = AsyncLocalStorage.snapshot();
      if (!afterRelease) await acquireInner();
    });
    if (afterRelease) await inHolder(acquireInner);
    return {};
  },
  leader: async ({ path }, { grove, signal }) => ({ leader: await grove.leader(path, { signal }) }),
  register: async ({ path, data }, { id, grove, signal }) => {
    const registration = await grove.register(path, bytes(data), { signal });
    handles.set(id, { update: (next: { data: string }) => registration.update(bytes(next.data)), release: () => registration.remove() });
    return {};
  },
};
