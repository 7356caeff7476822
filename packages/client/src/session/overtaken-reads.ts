import { decodeOperation } from '@grove/wire';
import type { Operation, OperationResult, OperationType, ReadPart, SessionStarted, Stat } from '@grove/wire';
import type { Chroot } from './chroot';
import type { Answer, PendingRequest } from './pending-requests';
import { effectsOf, overlap, prefixOf } from './write-effects';
import type { WriteEffect } from './write-effects';

/** The requests that return nothing of the tree, and so cannot show a later write. */
const STATELESS: ReadonlySet<OperationType> = new Set(['sync', 'addWatch', 'removeWatches', 'checkWatches', 'setWatches', 'whoAmI']);

/** The znodes below this path report quota usage, which any write can change without setting their zxids. */
const QUOTA_PREFIX = '/zookeeper/quota/';

interface OvertakenRead {
  /** A zxid that is known to precede the later writes. */
  readonly precedingZxid: number;
  /** The number of leading entries of `effects` that belong to later writes. */
  readonly effectCount: number;
}

/**
 * Keeps a read that is resent after a reconnect from returning the effect of a later write of its session (P2). The replica cannot read
 * the earlier state again. A result is therefore usable if its Stats prove that nothing has changed since before that write, or if no
 * such write can have changed it. A strict read with Stats always needs the proof, because another client may have reacted to the write.
 */
export class OvertakenReads {
  private reads = new Map<PendingRequest, OvertakenRead>();
  /** The effects of the outstanding writes that may have been applied, latest write first. The paths are the cluster's. */
  private effects: WriteEffect[] = [];
  /** The zxid of the latest write that was answered while there were overtaken reads. It precedes those that are still outstanding. */
  private answeredWriteZxid = 0;

  get isEmpty(): boolean {
    return this.reads.size === 0;
  }

  /** Finds the overtaken reads among the outstanding requests. `seenZxid` is the highest zxid from before this connection. */
  onStarted(outstanding: readonly PendingRequest[], started: SessionStarted, seenZxid: number): void {
    const earlier = this.reads;
    this.reads = new Map();
    this.effects = [];
    let isApplied = false;
    let mayBeApplied = false;
    for (const request of [...outstanding].reverse()) {
      if (request.sequence !== 0) {
        isApplied ||= request.sequence <= started.lastSequence;
        // Only an attach through the log stops the writes of earlier connections. A replica without a leader may still apply them.
        mayBeApplied = isApplied || started.readOnly;
        if (mayBeApplied) for (const effect of effectsOf(operationOf(request))) this.effects.push(effect);
      } else if (mayBeApplied && !request.isWrite && request.isOrdered && !STATELESS.has(request.type)) {
        // For a read that was already overtaken, `seenZxid` includes states from after the write.
        const precedingZxid = isApplied ? (earlier.get(request)?.precedingZxid ?? seenZxid) : started.zxid;
        this.reads.set(request, { precedingZxid, effectCount: this.effects.length });
      }
    }
  }

  /** Returns false if the response may show a later write. Must be called for every response, in order, unless `isEmpty`. */
  accepts(request: PendingRequest, response: Answer, chroot: Chroot | null): boolean {
    const read = this.reads.get(request);
    if (read === undefined) {
      if (request.sequence !== 0) this.answeredWriteZxid = Math.max(this.answeredWriteZxid, response.zxid);
      return true;
    }
    this.reads.delete(request);
    const zxid = Math.max(read.precedingZxid, this.answeredWriteZxid);
    if (response.zxid <= zxid) return true;
    const effects = this.effects.slice(0, read.effectCount);
    const isUsable = (operation: Operation | ReadPart | null, result: OperationResult | null): boolean => {
      if (operation?.type === 'multiRead') {
        return operation.parts.every((part, at) =>
          isUsable(part, result?.type === 'multiRead' ? (result.results[at]?.result ?? null) : null),
        );
      }
      if (operation?.type === 'getEphemerals')
        return !effects.some((each) => each.createsOrDeletes && overlap(each.prefix, operation.prefix));
      if (operation === null || !('path' in operation)) return false;
      const prefix = prefixOf(operation.path);
      if (prefix !== '/' && overlap(prefix, QUOTA_PREFIX)) return false;
      // A quota on an ancestor also counts the znodes outside the path that was read.
      const quotas = result?.type === 'listQuotas' ? result.quotas : [];
      const prefixes = [prefix, ...quotas.map(({ path }) => prefixOf(chroot?.toServer(path) ?? path))];
      const related = effects.filter((effect) =>
        effect.kind === 'data' && readsOneZnode(operation.type, result)
          ? effect.prefix === prefix
          : prefixes.some((each) => overlap(each, effect.prefix)),
      );
      if (related.length === 0 && !request.isStrict) return true;
      const stats = statsOf(result);
      if (stats.some((stat) => stat !== null && (stat.mzxid > zxid || stat.pzxid > zxid))) return false;
      // A later page of a subtree lacks the parents whose Stats would show a deletion.
      const isDated = !stats.includes(null) && !(operation.type === 'getSubtree' && operation.pageToken !== undefined);
      return !related.some((effect) => effect.kind === 'undated' || !isDated);
    };
    return isUsable(operationOf(request), response.code === 0 ? response.result() : null);
  }
}

function operationOf({ buffer, start, end }: PendingRequest): Operation | null {
  return decodeOperation(buffer, start, end);
}

/** Returns true if the result has the data and the Stat of no other znode than the one that is read. */
function readsOneZnode(type: OperationType, result: OperationResult | null): boolean {
  if (result?.type === 'getChildren') return (result.entries ?? []).length === 0;
  return type === 'exists' || type === 'getData' || type === 'getAcl' || type === 'getChildren';
}

/** Returns the Stats that cover everything in a result. Null stands for a part that has none. */
function statsOf(result: OperationResult | null): readonly (Stat | null)[] {
  switch (result?.type) {
    case 'exists':
    case 'getData':
    case 'getAcl':
      return [result.stat];
    case 'getChildren':
      return [result.stat, ...(result.entries ?? []).map(({ stat }) => stat)];
    case 'getSubtree':
      return result.nodes.length === 0 ? [null] : result.nodes.map(({ stat }) => stat);
    default:
      return [null];
  }
}
