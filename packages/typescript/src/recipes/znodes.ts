import { ErrorCode, GroveError, type CreateOptions, type DataInput, type GroveClient, type ReadOptions, type Stat } from '../index';
import { abortable } from './abortable';
import { endsSession, hasCode } from './errors';
import { REFUSED_RETRY_MS, type Sessions } from './sessions';

/** How long a removal waits for a session that has lost its connection. */
const RECONNECT_MS = 3_000;

export interface Created {
  readonly path: string;
  readonly stat: Stat;
}

/** Retries `operation` for as long as it fails with THROTTLEDOP. Reports the cause once, unless the delay is brief. */
export async function retryThrottled<T>(sessions: Sessions, operation: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (let delayedMs = 0; ;) {
    try {
      return await operation();
    } catch (error) {
      if (!(error instanceof GroveError && error.code === ErrorCode.THROTTLEDOP)) throw error;
      const delayMs = Math.max(10, error.retryAfterMs);
      if (delayedMs < REFUSED_RETRY_MS && (delayedMs += delayMs) >= REFUSED_RETRY_MS)
        sessions.notify({ type: 'failed', path: error.path, error });
      const delay = sessions.sleep(delayMs);
      await (signal === undefined ? delay : abortable(signal, delay));
    }
  }
}

/** Creates a znode. Missing parents are created as container znodes, or as persistent znodes if `options.parents` is set. */
export async function createWithParents(
  sessions: Sessions,
  client: GroveClient,
  path: string,
  data: DataInput | null,
  options: Pick<CreateOptions, 'ephemeral' | 'sequential' | 'parents'> = {},
): Promise<Created> {
  for (;;) {
    try {
      return await retryThrottled(sessions, () => client.create(path, data, { ...options, ...sessions.createOptions }));
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
    }
    await createContainers(sessions, client, parentOf(path));
  }
}

/**
 * Creates `path` and its missing ancestors as containers. An empty container can be deleted at any time, so callers must be prepared to
 * retry. A missing chroot is created as a persistent znode, because the client's other calls need it after the recipe has finished.
 */
export async function createContainers(sessions: Sessions, client: GroveClient, path: string): Promise<void> {
  const create = async (each: string, container: boolean): Promise<void> => {
    try {
      await retryThrottled(sessions, () => client.create(each, null, { container, parents: true, ...sessions.createOptions }));
    } catch (error) {
      if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
    }
  };
  if (client.chroot !== '/' && (await retryThrottled(sessions, () => isChrootMissing(client)))) await create('/', false);
  if (path !== '/') await create(path, true);
}

/** The last check of each session's chroot. It is valid until its watch fires. */
const chrootChecks = new WeakMap<GroveClient, Promise<void>>();

/** Creates a missing chroot, which RecipeService would create as a container. Usually sends no request. */
export function ensureChroot(sessions: Sessions, client: GroveClient): Promise<void> {
  return chrootChecks.getOrInsertComputed(client, async () => {
    const watch = (): void => void chrootChecks.delete(client);
    try {
      if (await retryThrottled(sessions, () => isChrootMissing(client, { watch }))) await createContainers(sessions, client, '/');
    } catch (error) {
      watch();
      throw error;
    }
  });
}

async function isChrootMissing(client: GroveClient, options?: ReadOptions): Promise<boolean> {
  try {
    return (await client.unordered.exists('/', options)) === null;
  } catch (error) {
    if (hasCode(error, ErrorCode.NOAUTH)) return false;
    throw error;
  }
}

/**
 * Deletes an ephemeral znode of this session, if the znode still exists. If the session is SUSPENDED or does not reconnect soon, this
 * function resolves without the response. The request stays queued, so the znode is deleted after a reconnect or when the session ends.
 * `onMissing` is called if the znode was already gone.
 */
export function remove(sessions: Sessions, client: GroveClient, path: string, onMissing?: () => void): Promise<void> {
  let stop = (): void => undefined;
  return new Promise<void>((resolve, reject) => {
    deleteOwn(sessions, client, path, onMissing).then(resolve, reject);
    const check = (): void => {
      if (client.state === 'SUSPENDED') resolve();
      else if (client.state === 'CONNECTING') void sessions.sleep(RECONNECT_MS).then(resolve);
    };
    stop = client.onState(check);
    check();
  }).finally(stop);
}

async function deleteOwn(sessions: Sessions, client: GroveClient, path: string, onMissing?: () => void): Promise<void> {
  try {
    await retryThrottled(sessions, () => client.delete(path, { asOwner: true }));
  } catch (error) {
    if (hasCode(error, ErrorCode.NONODE)) onMissing?.();
    // If the session has ended, there is nothing left to do, because ephemeral znodes are deleted with their session.
    if (hasCode(error, ErrorCode.NONODE, ErrorCode.AUTHFAILED) || endsSession(error)) return;
    // A leftover lock node would block all later waiters for as long as its session lives.
    const retry = (): Promise<void> => deleteOwn(sessions, client, path).catch(() => undefined);
    if (hasCode(error, ErrorCode.NOTREADONLY)) void sessions.sleep(REFUSED_RETRY_MS).then(retry);
    throw error;
  }
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Validates a recipe path and returns it. Throws a TypeError if it is invalid. */
export function checkedPath(path: string): string {
  if (typeof path !== 'string' || !/^(\/[^/]+)+$/.test(path)) {
    throw new TypeError(
      `${JSON.stringify(path)} is not a valid recipe path: it must start with / and not end with /, for example /locks/report`,
    );
  }
  return path;
}
