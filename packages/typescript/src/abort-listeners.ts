/**
 * One signal may be shared by thousands of calls. They share one event listener, because an EventTarget warns about more than ten
 * listeners and takes linear time to add each one.
 */
const subscriptions = new WeakMap<AbortSignal, { readonly callbacks: Set<() => void>; readonly listener: () => void }>();

/** Calls `callback` if `signal` is aborted later. Returns a function that cancels the subscription. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  let subscription = subscriptions.get(signal);
  if (subscription === undefined) {
    const all = new Set<() => void>();
    subscription = { callbacks: all, listener: () => all.forEach((each) => each()) };
    subscriptions.set(signal, subscription);
    signal.addEventListener('abort', subscription.listener);
  }
  const { callbacks, listener } = subscription;
  callbacks.add(callback);
  return () => {
    if (!callbacks.delete(callback) || callbacks.size > 0) return;
    subscriptions.delete(signal);
    signal.removeEventListener('abort', listener);
  };
}

/**
 * Starts `work` and settles like it. If `signal` is aborted first, calls `cancel` and rejects with the signal's reason. If the signal is
 * already aborted, `work` is not started.
 */
export async function unlessAborted<T>(signal: AbortSignal | undefined, work: () => T | Promise<T>, cancel?: () => void): Promise<T> {
  if (!signal) return work();
  signal.throwIfAborted();
  let stop = (): void => undefined;
  return new Promise<T>((resolve, reject) => {
    stop = onAbort(signal, () => {
      reject(signal.reason as Error);
      cancel?.();
    });
    Promise.resolve(work()).then(resolve, reject);
  }).finally(stop);
}

/**
 * Waits for `ms` milliseconds, or rejects with the signal's reason.
 * @internal
 */
export function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const wait = (): Promise<void> => new Promise((resolve) => (timer = setTimeout(resolve, ms)));
  return unlessAborted(signal, wait, () => clearTimeout(timer));
}
