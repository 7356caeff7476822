import { EventType, type ChangeRecord, type EventTypeNumber } from '@grove/tree';
import { isWithin, parentOf, type EncodedEventDetails } from '@grove/wire';

/** `ordinal` is the position of the change within its zxid. It is absent for the events of one-shot watches. */
export type Emit = (type: EventTypeNumber, path: string, zxid: number, details?: EncodedEventDetails, ordinal?: number) => void;

/** Returns the type of the event that a persistent watch receives for a change, following ZooKeeper's rules, or null. */
export function eventTypeFor({ path, recursive }: { path: string; recursive: boolean }, change: ChangeRecord): EventTypeNumber | null {
  if (change.kind === 'aclChanged' || change.kind === 'sequenceAdvanced') return null;
  if (recursive ? isWithin(change.path, path) : change.path === path) return eventOf(change);
  return change.kind !== 'dataChanged' && parentOf(change.path) === path ? EventType.childrenChanged : null;
}

export function eventOf(change: ChangeRecord): EventTypeNumber {
  return change.kind === 'created' ? EventType.created : change.kind === 'deleted' ? EventType.deleted : EventType.dataChanged;
}
