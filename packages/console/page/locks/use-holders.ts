import { useEffect, useState } from 'preact/hooks';
import { followHolders, type Queue } from './follow-holders';

export interface FollowedQueue {
  /** The holders and waiters of the lock, or null until the first response arrives. */
  readonly queue: Queue | null;
  /** The stream's error, or null while it is healthy. */
  readonly error: unknown;
}

/** Subscribes to the holders and waiters of a lock. */
export function useHolders(path: string): FollowedQueue {
  const [state, setState] = useState<FollowedQueue>({ queue: null, error: null });
  useEffect(() => {
    setState({ queue: null, error: null });
    return followHolders(
      path,
      (queue) => setState({ queue, error: null }),
      (error) => setState(({ queue }) => ({ queue, error })),
    );
  }, [path]);
  return state;
}
