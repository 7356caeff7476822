import type { OperationResult, OperationType, SessionStarted, Stat } from '@grove/wire';
import type { Answer, PendingRequest } from './pending-requests';

/** The requests that return nothing of the tree, and so cannot show a later write. */
const STATELESS: ReadonlySet<OperationType> = new Set(['sync', 'addWatch', 'removeWatches', 'checkWatches', 'setWatches', 'whoAmI']);

interface OvertakenRead {
  /** A zxid that is known to precede the later write. */
  readonly precedingZxid: number;
  /** False if a later write may have changed a Stat without setting one of its zxids. */
  readonly hasReliableStats: boolean;
}

/**
 * Keeps a read that is resent after a reconnect from returning the effect of a later write of its session (P2). The replica cannot read
 * the earlier state again, so the response is usable only if it proves that nothing has changed since before that write.
 */
export class OvertakenReads {
  private reads = new Map<PendingRequest, OvertakenRead>();
  /** The zxid of the latest write that was answered while there were overtaken reads. It precedes those that are still outstanding. */
  private answeredWriteZxid = 0;

  get isEmpty(): boolean {
    return this.reads.size === 0;
  }

  /** Finds the overtaken reads among the outstanding requests. `seenZxid` is the highest zxid from before this connection. */
  onStarted(outstanding: readonly PendingRequest[], started: SessionStarted, seenZxid: number): void {
    const earlier = this.reads;
    this.reads = new Map();
    // Only an attach through the log stops the writes of earlier connections. A replica without a leader may still apply them.
    let mayBeApplied = false;
    let isApplied = false;
    let hasReliableStats = true;
    for (const request of [...outstanding].reverse()) {
      if (request.sequence !== 0) {
        isApplied ||= request.sequence <= started.lastSequence;
        mayBeApplied = isApplied || started.readOnly;
        if (mayBeApplied && request.type === 'advanceSequence') hasReliableStats = false;
      } else if (mayBeApplied && !request.isWrite && request.isOrdered && !STATELESS.has(request.type)) {
        // For a read that was already overtaken, `seenZxid` includes states from after the write.
        const precedingZxid = isApplied ? (earlier.get(request)?.precedingZxid ?? seenZxid) : started.zxid;
        this.reads.set(request, { precedingZxid, hasReliableStats });
      }
    }
  }

  /** Returns the zxid to report for a response, or null if the response may show a later write. */
  zxidOf(request: PendingRequest, response: Answer): number | null {
    const read = this.reads.get(request);
    if (read === undefined) {
      if (request.sequence !== 0) this.answeredWriteZxid = Math.max(this.answeredWriteZxid, response.zxid);
      return response.zxid;
    }
    this.reads.delete(request);
    const zxid = Math.max(read.precedingZxid, this.answeredWriteZxid);
    if (response.zxid <= zxid) return response.zxid;
    // A linearizable read must report a zxid that covers the writes of all clients, and no such zxid is known to precede the write.
    if (response.code !== 0 || !read.hasReliableStats || request.consistency === 2 || request.minZxid > zxid) return null;
    // A Stat has no zxid for the ACL, so only an ACL that was never replaced is known to be the same.
    const isUnchanged = (stat: Stat | null): boolean => stat !== null && stat.mzxid <= zxid && stat.pzxid <= zxid && stat.aversion === 0;
    return statsOf(response.result()).every(isUnchanged) ? zxid : null;
  }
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
    case 'multiRead':
      return result.results.flatMap((part) => statsOf(part.result));
    case 'getSubtree':
      return result.nodes.length === 0 ? [null] : result.nodes.map(({ stat }) => stat);
    default:
      return [null];
  }
}
