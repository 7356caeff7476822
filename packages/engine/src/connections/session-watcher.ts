import type { ReadCaller } from '@grove/tree';
import type { SharedEvent } from '../watches/encoded-events';

/** The owner of watches, which receives their events: a `SessionConnection`, or its `HeldEvents` during a replay from disk. */
export interface SessionWatcher {
  readonly sessionId: number;
  readonly reader: ReadCaller;
  event(event: SharedEvent, inParts: boolean): void;
  bookmark(zxid: number, cursor: Uint8Array, accessChanged: boolean): void;
}
