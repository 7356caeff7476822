import { EventType } from '@grove/tree';
import type { ChangeRecord, EventTypeNumber } from '@grove/tree';
import { isWithin, parentOf } from '@grove/wire';
import type { EncodedEventDetails } from '@grove/wire';

/** `ordinal` is the position of the change within its zxid. It is absent for the events of one-shot watches. */
export type Emit = (type: EventTypeNumber, path: string, zxid: number, details?: EncodedEventDetails, ordinal?: number) => void;

/** Emits the events that one persistent watch receives for a past change, following ZooKeeper's rules. */
export function replay(kind: string, watched: string, change: ChangeRecord, emit: Emit): void {
  if (change.kind === 'aclChanged' || change.kind === 'sequenceAdvanced') return;
  if (kind === 'persistentRecursive') {
    if (isWithin(change.path, watched)) emit(eventOf(change), change.path, change.zxid);
    return;
  }
  if (kind !== 'persistent') return;
  if (change.path === watched) emit(eventOf(change), change.path, change.zxid);
  if (change.kind !== 'dataChanged' && parentOf(change.path) === watched) emit(EventType.childrenChanged, watched, change.zxid);
}

export function eventOf(change: ChangeRecord): EventTypeNumber {
  return change.kind === 'created' ? EventType.created : change.kind === 'deleted' ? EventType.deleted : EventType.dataChanged;
}
