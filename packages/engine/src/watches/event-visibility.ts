import { EventType, Visibility, type ChangeRecord, type EventTypeNumber, type ReadCaller, type Tree } from '@grove/tree';
import { ByteReader, ByteWriter, type EncodedEventDetails } from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import { eventDetails } from './event-details';

/**
 * Event visibility. A change is filtered by the ACL at the time of the change and by the current access policy. Its values
 * also require the later ACLs, because anybody can ask for past events.
 */

/** Field numbers of pzxid, cversion and the child count in Stat. */
const CHILD_STAT_FIELDS = [3, 7, 13];
/** After more ACL changes than this, a change's values are withheld without a check, which bounds the work per event. */
const LATER_ACLS_MAX = 64;

/**
 * Returns true if the access policy lets the reader see a change to `path`. A hidden change produces no child event for the parent either.
 */
export function isVisible(tree: Tree, reader: ReadCaller, path: string, isDataChange: boolean): boolean {
  return tree.callers.visibilityOf(path, reader) > (isDataChange ? Visibility.name : Visibility.none);
}

export function mayReceive(tree: Tree, reader: ReadCaller, change: ChangeRecord, type: EventTypeNumber): boolean {
  const acl = type === EventType.childrenChanged ? change.parentAcl : change.acl;
  return isVisible(tree, reader, change.path, type === EventType.dataChanged) && tree.mayRead(acl, reader);
}

/** Returns false if a change of the policy or of an ACL is known to have no effect on what the reader can read. */
export function changesReadAccess(tree: Tree, reader: ReadCaller, { path, zxid, acl }: ChangeRecord): boolean {
  const { accessChanges, callers } = tree;
  const principal = callers.principalOf(reader);
  if (path !== POLICY_PATH)
    return isVisible(tree, reader, path, false) && accessChanges.couldRead(zxid, principal) !== tree.mayRead(acl, reader);
  const before = callers.principalBefore(zxid, reader);
  return before === undefined || accessChanges.changedPaths(before, principal, '/').length > 0;
}

/** Returns the present ACL of a changed path, and the ACLs that were set after the change. Returns null if there are too many. */
export function laterAclsOf(tree: Tree, position: number, { path }: ChangeRecord): readonly number[] | null {
  const positions = tree.history
    .aclChangesOf(path)
    .slice(-LATER_ACLS_MAX - 1)
    .filter((at) => at > position);
  return positions.length > LATER_ACLS_MAX ? null : [tree.lookup(path)?.acl ?? 0, ...positions.map((at) => tree.history.at(at).acl)];
}

/** Returns the `Visibility` of a change's values. */
export function valueVisibility(tree: Tree, reader: ReadCaller, { path }: ChangeRecord, laterAcls: readonly number[] | null): number {
  const isGranted = laterAcls?.every((acl) => tree.mayRead(acl, reader)) ?? tree.callers.principalOf(reader).isSuperuser;
  return isGranted ? tree.callers.visibilityOf(path, reader) : Visibility.name;
}

/** Like `eventDetails`, but omits what the access policy or a later ACL hides. */
export function visibleDetails(
  tree: Tree,
  reader: ReadCaller,
  position: number,
  change: ChangeRecord,
  type: EventTypeNumber,
  requestedValues: number,
): EncodedEventDetails | undefined {
  const details = eventDetails(tree, position, change, type, requestedValues);
  if (details === undefined) return undefined;
  const visibility = valueVisibility(tree, reader, change, laterAclsOf(tree, position, change));
  if (visibility <= Visibility.name) return withoutValues(details);
  return visibility === Visibility.full || details.stat === undefined ? details : { ...details, stat: withoutChildren(details.stat) };
}

/** Returns the present value of a znode without what the access policy hides, or null. The caller must have checked the ACL. */
export function visibleValue(tree: Tree, reader: ReadCaller, path: string): EncodedEventDetails | null {
  const visibility = tree.callers.visibilityOf(path, reader);
  const now = visibility > Visibility.name ? tree.currentValue(path) : null;
  if (now === null) return null;
  return {
    data: now.data,
    stat: visibility === Visibility.full ? now.stat : withoutChildren(now.stat),
    ...(now.noData && { noData: true }),
  };
}

/** Returns the event details with every value marked as absent. */
function withoutValues(details: EncodedEventDetails): EncodedEventDetails {
  return {
    ...((details.data !== undefined || details.dataAbsent === true) && { dataAbsent: true }),
    ...((details.previousData !== undefined || details.previousDataAbsent === true) && { previousDataAbsent: true }),
  };
}

function withoutChildren(stat: Uint8Array): Uint8Array {
  const reader = new ByteReader(stat);
  const writer = new ByteWriter(stat.length);
  for (let start = 0; reader.next(); start = reader.position) {
    const field = reader.key >>> 3;
    reader.skip();
    if (!CHILD_STAT_FIELDS.includes(field)) writer.append(stat.subarray(start, reader.position));
  }
  return writer.take();
}
