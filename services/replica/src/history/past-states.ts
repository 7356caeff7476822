import type { PastStatesPort, PastZnodes, QueryView } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { ErrorCode, decodeMessage, type PastZnode, type ReadAtRequest } from '@grove/wire';
import { flushed, type QueryDeps } from './query-deps';

/** The replica collects a result in its own memory, so it gives up on one that is larger than this and has more than one part. */
const RESULT_BYTES_MAX = 16 * 1024 * 1024;

const CANCELLED = new HistoryError(ErrorCode.CONNECTIONLOSS, 'the read was cancelled');

/** Reads past states for overtaken reads, in the query process. */
export function pastStatesPort(deps: QueryDeps): PastStatesPort {
  return {
    read: (request, view, identity, done) => {
      const abort = new AbortController();
      // Any other exception comes from the engine. It becomes an unhandled rejection, which terminates the replica.
      void deps.slots
        .use('replay', identity, abort.signal, () => collect(deps, request, view, abort.signal))
        .catch((error: unknown): PastZnodes => {
          if (!(error instanceof HistoryError)) throw error;
          return error.code === ErrorCode.NONODE ? [] : error.code === ErrorCode.NOAUTH ? 'denied' : 'unavailable';
        })
        .then((znodes) => {
          if (!abort.signal.aborted) done(znodes);
        });
      return () => abort.abort(CANCELLED);
    },
  };
}

async function collect(deps: QueryDeps, request: ReadAtRequest, view: QueryView, signal: AbortSignal): Promise<PastZnodes> {
  await flushed(deps.history, view.nowZxid, signal);
  const znodes: PastZnode[] = [];
  let bytes = 0;
  for await (const part of deps.runner.run({ type: 'readAt', request }, view, signal)) {
    const response = decodeMessage('ReadAtResponse', part);
    if (response === null || (bytes > RESULT_BYTES_MAX && response.znodes.length > 0)) return 'unavailable';
    bytes += part.length;
    znodes.push(...response.znodes);
  }
  return znodes;
}
