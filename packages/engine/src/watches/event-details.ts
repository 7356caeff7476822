import { EventType, RequestedValues, type ChangeRecord, type EventTypeNumber, type Tree, type ZnodeValue } from '@grove/tree';
import type { EncodedEventDetails } from '@grove/wire';

/**
 * Maximum number of later changes with the same zxid that are examined to check whether a change's value was overwritten. If there are more
 * such changes, the value is reported as absent.
 */
const SAME_ZXID_MAX = 64;

/**
 * Returns the values that a watcher requested for an event, or undefined if none. `requestedValues` is a bit set of `RequestedValues`.
 *
 * The values come from the history of recent values. If that history has dropped the data that the change wrote, and the znode has not been
 * written since, the data is read from the znode itself. The returned Stat may then reflect later changes to the znode's children.
 * Unavailable values are marked absent.
 */
export function eventDetails(
  tree: Tree,
  position: number,
  change: ChangeRecord,
  type: EventTypeNumber,
  requestedValues: number,
): EncodedEventDetails | undefined {
  if (requestedValues === 0 || type === EventType.childrenChanged) return undefined;
  const details: { -readonly [K in keyof EncodedEventDetails]: EncodedEventDetails[K] } = {};
  const values = tree.valuesAt(position);
  if ((requestedValues & RequestedValues.data) !== 0 && type !== EventType.deleted) {
    const now = values ?? valueNow(tree, position, change);
    if (now === null || now.data === null || now.stat === null) details.dataAbsent = true;
    else {
      details.data = now.data;
      if (now.noData) details.noData = true;
      details.stat = now.stat;
    }
  }
  if ((requestedValues & RequestedValues.previousData) !== 0 && type !== EventType.created) {
    const previous = values?.previousData ?? null;
    if (previous === null) details.previousDataAbsent = true;
    else {
      details.previousData = previous;
      if (values?.noPreviousData === true) details.noPreviousData = true;
    }
  }
  return details;
}

/** Returns true if a requested value is marked absent. */
export function lacksValues(details: EncodedEventDetails | undefined): boolean {
  return details?.dataAbsent === true || details?.previousDataAbsent === true;
}

/** Returns the znode's current value if it is still the one that the change wrote. */
function valueNow(tree: Tree, position: number, change: ChangeRecord): ZnodeValue | null {
  const now = tree.currentValue(change.path);
  if (now === null || now.mzxid !== change.zxid) return null;
  // Check whether a later operation of the same multi wrote the znode again.
  const { history } = tree;
  for (let at = position + 1; at < history.nextPosition; at += 1) {
    const later = history.at(at);
    if (later.zxid !== change.zxid) break;
    if (at - position > SAME_ZXID_MAX || (later.path === change.path && later.kind !== 'aclChanged')) return null;
  }
  return now;
}

/** Returns the size of an event's values, for frame size limits. */
export function detailsBytes(details: EncodedEventDetails | undefined): number {
  return (details?.data?.length ?? 0) + (details?.stat?.length ?? 0) + (details?.previousData?.length ?? 0);
}
