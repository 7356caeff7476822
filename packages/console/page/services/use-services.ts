import type { Json } from '@grove/wire';
import { useEffect, useRef, useState } from 'preact/hooks';
import { LOW_DUTY_CYCLE, usePolling } from '../cluster/use-polling';
import { followChanges } from '../follow-changes';
import { callInOrder, observeZxid } from '../tree/in-order';
import { separateQueues, servicesAmong, type Service } from './services-among';

/** The view stops reading a subtree after this many znodes or base64 characters. */
const ZNODES_MAX = 20_000;
const CHARACTERS_MAX = 32_000_000;
const PAGE_SIZE = 2_000;
const CHECK_INTERVAL_MS = 250;
const PAUSE_MS_MAX = 5_000;
const RETRY_DELAY_MS = 2_000;
/** The subtree is also read at this interval, because a change of permissions fires no watch. */
const REFRESH_INTERVAL_MS = 30_000;

export interface ServicesRead {
  readonly services: readonly Service[];
  /** The paths of the work queues. Their workers are ephemeral znodes, but no instances. */
  readonly queues: readonly string[];
  /** The number of znodes that were read, and how many of those the caller may not read. */
  readonly znodes: number;
  readonly unreadable: number;
  /** False if the subtree is too large to read completely. */
  readonly isComplete: boolean;
}

export interface FollowedServices {
  /** Null until the first read has finished. */
  readonly read: ServicesRead | null;
  readonly error: unknown;
}

/** Reads the services below `root`, and reads them again after a change. Uses the window's only stream. `root` must not change. */
export function useServices(root: string): FollowedServices {
  const [state, setState] = useState<FollowedServices>({ read: null, error: null });
  const dueMs = useRef(0);
  const pauseUntilMs = useRef(0);
  const [watchAttempt, setWatchAttempt] = useState(0);
  const hasWatchFailed = useRef(false);
  useEffect(() => {
    const changed = (zxid: string | undefined): void => {
      observeZxid(zxid);
      dueMs.current = 0;
    };
    hasWatchFailed.current = false;
    return followChanges(root, ['EVENT_TYPE_NODE_CREATED', 'EVENT_TYPE_NODE_DELETED', 'EVENT_TYPE_NODE_DATA_CHANGED'], {
      onEvents: (events) => changed(events.at(-1)?.zxid),
      onReset: changed,
      // The next read reports the cause. After a read has succeeded, the watch is opened again.
      onFailure: () => (hasWatchFailed.current = true),
    });
  }, [watchAttempt]);
  usePolling(
    CHECK_INTERVAL_MS,
    async (signal) => {
      const beganMs = Date.now();
      if (beganMs < Math.max(dueMs.current, pauseUntilMs.current)) return;
      dueMs.current = beganMs + REFRESH_INTERVAL_MS;
      try {
        setState({ read: await readServices(root, signal), error: null });
        // Only a successful read is followed by a rest, so that a timeout during an outage does not delay the recovery.
        pauseUntilMs.current = Date.now() + Math.min(PAUSE_MS_MAX, LOW_DUTY_CYCLE * (Date.now() - beganMs));
        if (hasWatchFailed.current) setWatchAttempt((attempt) => attempt + 1);
      } catch (error) {
        dueMs.current = Date.now() + RETRY_DELAY_MS;
        if (!signal.aborted) setState(({ read }) => ({ read, error }));
      }
    },
    [],
  );
  return state;
}

async function readServices(root: string, signal: AbortSignal): Promise<ServicesRead> {
  const nodes = new Map<string, Json.SubtreeNode>();
  let characters = 0;
  let pageToken = '';
  do {
    const page = await callInOrder('GetSubtree', { path: root, pageSize: PAGE_SIZE, pageToken }, signal);
    for (const node of page.nodes) {
      nodes.set(node.path, node);
      characters += node.data.length;
    }
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && nodes.size < ZNODES_MAX && characters < CHARACTERS_MAX);
  const all = [...nodes.values()];
  const unreadable = all.filter((node) => node.unreadable).length;
  const { queues, others } = separateQueues(all);
  return { services: servicesAmong(root, others), queues, znodes: all.length, unreadable, isComplete: pageToken === '' };
}
