import type { MissedEventsEnd, MissedEventsListener, MissedEventsPort, MissedEventsRead } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { ErrorCode } from '@grove/wire';
import { flushed } from './query-deps';
import type { QueryDeps } from './query-deps';

/** A read gives up its slot if its client takes no events for this long. */
export const PAUSE_MS_MAX = 1_000;
/** If other queries are waiting, a read gives up its slot after making progress for this long. */
export const TURN_MS = 5_000;

/** Reads the events that watches have missed, in the query process. */
export function missedEventsPort(deps: QueryDeps): MissedEventsPort {
  return {
    retains: (zxid) => {
      const { ranges, inactiveReason } = deps.history.info();
      return inactiveReason === '' && zxid >= (ranges.at(-1)?.first.zxid ?? Infinity);
    },
    read: (listener) => new Read(deps, listener),
  };
}

class Read implements MissedEventsRead {
  private readonly abort = new AbortController();
  private resume: (isWanted: boolean) => void = () => undefined;

  constructor(
    private readonly deps: QueryDeps,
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
    const { history, runner, slots } = this.deps;
    const { signal } = this.abort;
    signal.throwIfAborted();
    const { watches, after, view } = this.listener.begin();
    await flushed(history, view.nowZxid, signal);
    let turnEndMs = Infinity;
    for await (const page of runner.run({ type: 'missedEvents', request: { watches, after } }, view, signal)) {
      signal.throwIfAborted();
      const hasAdvanced = page.position.zxid !== after.zxid || page.position.ordinal !== after.ordinal;
      if (hasAdvanced) turnEndMs = Math.min(turnEndMs, performance.now() + TURN_MS);
      let timer: NodeJS.Timeout | undefined;
      const wanted = new Promise<boolean>((resolve) => {
        this.resume = resolve;
        timer = setTimeout(() => resolve(false), PAUSE_MS_MAX);
      });
      this.listener.onPage(page);
      const isWanted = await wanted;
      clearTimeout(timer);
      if (!isWanted || (slots.isContended && performance.now() >= turnEndMs)) return { type: 'interrupted' };
    }
    return { type: 'complete' };
  }
}

const CANCELLED = new HistoryError(ErrorCode.CONNECTIONLOSS, 'the watch has ended');
