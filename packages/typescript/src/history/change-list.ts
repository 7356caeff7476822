import { ErrorCode, type HistoryPoint, type HistoryRange, type ListChangesRequest, type Moment } from '@grove/wire';
import { isReplicaFailure } from '../failover';
import { GroveError } from '../session';
import { detachView } from '../session/buffer-views';
import type { HistoryCall, HistoryCalls } from './history-calls';
import { withHistoricalZnodes, type ChangeList, type ZnodeChange } from './history-results';

/** Returns true if a history that begins at `first` contains every change after `since`. */
function reachesBack(first: HistoryPoint, since: Moment | null): boolean {
  if (first.zxid === 0) return true;
  return since !== null && ('zxid' in since ? first.zxid <= since.zxid : first.timeMs <= since.timeMs);
}

/**
 * Lists changes across replicas. After a failure, the list continues from the cursor of the last change. If a replica's history ends
 * before the list does, each of the other replicas is asked once for the older changes.
 */
export class FailoverChangeList implements ChangeList {
  range: HistoryRange | null = null;
  hasMore = false;
  private delivered = 0;
  /** The position at which the rest of the list starts. */
  private position: Pick<ListChangesRequest, 'until' | 'beforeCursor'>;
  private readonly queriedEndpoints = new Set<string>();
  private isIterated = false;

  constructor(
    private readonly calls: HistoryCalls,
    private readonly request: ListChangesRequest,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.position = { until: request.until, beforeCursor: request.beforeCursor };
  }

  [Symbol.asyncIterator](): AsyncIterator<ZnodeChange> {
    if (this.isIterated) throw new TypeError('a list of changes can be iterated only once; call changes() again');
    this.isIterated = true;
    return this.list();
  }

  private async *list(): AsyncGenerator<ZnodeChange, void, undefined> {
    const { path, since } = this.request;
    let first = yield* this.listRemaining();
    for (const endpoint of this.calls.endpoints()) {
      if (this.hasMore || reachesBack(first, since)) return;
      if (this.queriedEndpoints.has(endpoint)) continue;
      const { delivered, range } = this;
      // The caller's cursor may be older than everything that has been searched, so it stays in effect.
      this.position = { ...this.position, until: { zxid: first.zxid } };
      try {
        first = yield* this.listRemaining(endpoint);
      } catch (error) {
        if (!isReplicaFailure(error)) throw error;
        if (this.delivered > delivered) first = yield* this.listRemaining();
        else this.range = range;
      }
    }
    if (since === null || this.hasMore || reachesBack(first, since)) return;
    const beginning = `${new Date(first.timeMs).toISOString()} (zxid ${first.zxid})`;
    const detail = `every reachable replica was asked, and the history begins at ${beginning}, so older changes are not listed`;
    throw new GroveError(ErrorCode.COMPACTED, path, detail, first.zxid);
  }

  /** Yields the changes from `position` on that one replica retains, and returns the beginning of the period that it searched. */
  private async *listRemaining(only?: string): AsyncGenerator<ZnodeChange, HistoryPoint, undefined> {
    const { request, signal } = this;
    const limit = request.limit === 0 ? Infinity : request.limit;
    const call: HistoryCall<'ListChanges'> = {
      method: 'ListChanges',
      path: request.path,
      fields: () => {
        // If the limit has been reached, one more change shows whether there are older ones.
        const remaining = limit === Infinity ? 0 : Math.max(1, limit - this.delivered);
        return { ...request, ...this.position, path: this.calls.toServer(request.path), limit: remaining };
      },
      signal,
    };
    let first: HistoryPoint = { zxid: 0, timeMs: 0 };
    let source = '';
    for await (const { response, endpoint } of this.calls.responses(call, only)) {
      source = endpoint;
      ({ first } = response.range);
      this.range = { first, last: this.range?.last ?? response.range.last };
      for (const change of this.calls.pairsToClient(response.changes)) {
        signal?.throwIfAborted();
        if (this.delivered === limit) this.hasMore = true;
        if (this.hasMore) break;
        const cursor = detachView(change.cursor);
        this.position = { until: { zxid: change.zxid }, beforeCursor: cursor };
        this.delivered += 1;
        yield withHistoricalZnodes({ ...change, cursor }, !request.withoutData);
      }
      this.hasMore ||= response.hasMore;
      if (this.hasMore) break;
    }
    this.queriedEndpoints.add(source);
    return first;
  }
}
