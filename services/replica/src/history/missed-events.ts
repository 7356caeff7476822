import {
  firstMissedZxid,
  type MissedEventsEnd,
  type MissedEventsListener,
  type MissedEventsPort,
  type MissedEventsRead,
  type QueryView,
} from '@grove/engine';
import { HistoryError, type MissedEvents, type MissedEventsRequest } from '@grove/history';
import { ErrorCode } from '@grove/wire';
import { localEvents, retainedFrom } from './local-events';
import type { PeerEvents } from './peer-events';
import type { QueryDeps } from './query-deps';

/** A read gives up its slot if its client takes no events for this long. */
export const PAUSE_MS_MAX = 1_000;
/** If other queries are waiting, a read gives up its slot after making progress for this long. */
export const TURN_MS = 5_000;

/** Reads the events that watches have missed, in the query process or, if this replica does not retain them, from `peers`. */
export function missedEventsPort(deps: QueryDeps, peers?: PeerEvents): MissedEventsPort {
  return {
    retains: (zxid) => zxid + 1 >= retainedFrom(deps.history),
    // A peer that lags may still have purged data.
    peerMayRetain: (zxid) => peers !== undefined && zxid >= deps.history.info().purgedZxid,
    read: (listener) => new Read(deps, peers, listener),
  };
}

class Read implements MissedEventsRead {
  private readonly abort = new AbortController();
  private resume: (shouldContinue: boolean) => void = () => undefined;

  constructor(
    private readonly deps: QueryDeps,
    private readonly peers: PeerEvents | undefined,
    private readonly listener: MissedEventsListener,
  ) {
    // Any other exception comes from the engine. It becomes an unhandled rejection, which terminates the replica.
    void deps.slots
      .use('replay', listener.identity, this.abort.signal, () => this.run())
      .catch((error: unknown): MissedEventsEnd => {
        if (!(error instanceof HistoryError)) throw error;
        const isTemporary = error.code === ErrorCode.THROTTLEDOP;
        return { type: 'failed', code: isTemporary ? ErrorCode.CONNECTIONLOSS : error.code, message: error.message };
      })
      .then((end) => {
        if (!this.abort.signal.aborted) listener.onEnd(end);
      });
  }

  next(): void {
    this.resume(true);
  }

  cancel(): void {
    this.abort.abort(CANCELLED);
    this.resume(false);
  }

  private async run(): Promise<MissedEventsEnd> {
    const { slots } = this.deps;
    const { signal } = this.abort;
    signal.throwIfAborted();
    const { watches, after, view } = this.listener.begin();
    let tickEndMs = Infinity;
    for await (const page of this.pages({ watches, after }, view)) {
      signal.throwIfAborted();
      const hasAdvanced = page.position.zxid !== after.zxid || page.position.ordinal !== after.ordinal;
      if (hasAdvanced) tickEndMs = Math.min(tickEndMs, performance.now() + TURN_MS);
      let timer: NodeJS.Timeout | undefined;
      const resumed = new Promise<boolean>((resolve) => {
        this.resume = resolve;
        timer = setTimeout(() => resolve(false), PAUSE_MS_MAX);
      });
      this.listener.onPage(page);
      const shouldContinue = await resumed;
      clearTimeout(timer);
      if (!shouldContinue || (slots.isContended && performance.now() >= tickEndMs)) return { type: 'interrupted' };
    }
    return { type: 'complete' };
  }

  /** Continues at the peers if this replica's history does not reach back, or has a missing or corrupted file. */
  private async *pages({ watches, after }: MissedEventsRequest, view: QueryView): AsyncGenerator<MissedEvents> {
    const { deps, peers } = this;
    const { signal } = this.abort;
    let position = after;
    try {
      if (peers === undefined || firstMissedZxid(after) >= retainedFrom(deps.history)) {
        for await (const page of localEvents(deps, { watches, after }, view, signal)) {
          ({ position } = page);
          yield page;
        }
        return;
      }
    } catch (error) {
      if (peers === undefined || !(error instanceof HistoryError) || error.code !== ErrorCode.COMPACTED) throw error;
    }
    for await (const page of peers.read({ watches, after: position }, view, signal)) {
      if (firstMissedZxid(position) <= deps.history.info().purgedZxid)
        throw new HistoryError(ErrorCode.COMPACTED, 'the history was purged');
      ({ position } = page);
      yield page;
    }
  }
}

const CANCELLED = new HistoryError(ErrorCode.CONNECTIONLOSS, 'the watch has ended');
