import { EventType, Sight } from '@grove/tree';
import type { ChangeRecord, EventTypeNumber, ReadCaller, TreeApi } from '@grove/tree';
import { ByteReader, ByteWriter, type EncodedEventDetails } from '@grove/wire';
import { eventDetails } from './event-details';

/** What a watcher may learn of a change: by the access control list as it was then, and by the rules as they are now. */

/** Stat's pzxid, cversion and number of children. */
const OF_CHILDREN = [3, 7, 13];

/** Whether the rules show this change of the path. One that they hide does not change the parent's children either. */
export function sees(tree: TreeApi, reader: ReadCaller, path: string, isOfData: boolean): boolean {
  return tree.callers.sightOf(path, reader) > (isOfData ? Sight.name : Sight.none);
}

export function mayHear(tree: TreeApi, reader: ReadCaller, change: ChangeRecord, type: EventTypeNumber): boolean {
  const acl = type === EventType.childrenChanged ? change.parentAcl : change.acl;
  return sees(tree, reader, change.path, type === EventType.dataChanged) && tree.mayRead(acl, reader);
}

/** `eventDetails`, without what the rules hide. */
export function visibleDetails(
  tree: TreeApi,
  reader: ReadCaller,
  position: number,
  change: ChangeRecord,
  type: EventTypeNumber,
  wanted: number,
): EncodedEventDetails | undefined {
  const details = eventDetails(tree, position, change, type, wanted);
  if (details === undefined) return undefined;
  const sight = tree.callers.sightOf(change.path, reader);
  if (sight <= Sight.name) return withoutValues(details);
  return sight === Sight.whole || details.stat === undefined ? details : { ...details, stat: withoutChildren(details.stat) };
}

/** Every value is marked as absent. */
export function withoutValues(details: EncodedEventDetails): EncodedEventDetails {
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
    if (!OF_CHILDREN.includes(field)) writer.append(stat.subarray(start, reader.position));
  }
  return writer.take();
}
