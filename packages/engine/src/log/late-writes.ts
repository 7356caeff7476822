import { REQUEST_ID_KEPT_MS } from '@grove/tree';
import type { TreeApi } from '@grove/tree';
import { EntryGroupBuilder, EntryKind, ErrorCode, encodeBlockBody, readGroupHeader, visitBlockBody } from '@grove/wire';
import type { GroupHeader } from '@grove/wire';

const REFUSED = {
  kind: EntryKind.noop,
  sessionId: 0,
  generation: 0,
  sequence: 0,
  acknowledgedSequence: 0,
  refusalCode: ErrorCode.OUTCOMEUNKNOWN,
};

/**
 * Runs on the leader, and replaces each write whose request ID may be evicted before the write is applied with a no-op. The replica that
 * forwarded the write then checks the ID again. This protects clusters whose tree does not refuse such writes itself, below feature level 5.
 *
 * The groups form a block of `count` entries with the log time `timeMs`. `unapplied` entries precede that block.
 */
export function withoutLateWrites(
  groups: readonly Uint8Array[],
  tree: Pick<TreeApi, 'requestIds' | 'lastTimeMs' | 'clockOffsetMs'>,
  unapplied: number,
  count: number,
  timeMs: number,
): readonly Uint8Array[] {
  const { requestIds } = tree;
  if (requestIds.isForgottenZxidReplicated) return groups;
  const mayEvictUnapplied = unapplied > 0 && tree.lastTimeMs - tree.clockOffsetMs + REQUEST_ID_KEPT_MS <= timeMs;
  return groups.map((group) => {
    const header = readGroupHeader(group);
    if (header === null || header.firstUncheckedZxid === 0) return group;
    const isLate = mayEvictUnapplied || requestIds.mayForget(header.firstUncheckedZxid, unapplied + count, timeMs);
    return isLate ? refuseIdempotentWrites(group, header) : group;
  });
}

function refuseIdempotentWrites(group: Uint8Array, { originReplica, originEpoch, firstNumber, count }: GroupHeader): Uint8Array {
  const builder = new EntryGroupBuilder();
  visitBlockBody(encodeBlockBody(0, [group]), count, {
    onTime: () => undefined,
    onEntry: (_origin, entry) => {
      if (entry.requestId.length > 0) builder.add(REFUSED, group, 0, 0);
      else builder.add(entry, entry.buffer, entry.operationStart, entry.operationEnd);
    },
  });
  return builder.take(originReplica, originEpoch, firstNumber);
}
