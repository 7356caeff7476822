import { AttachQueue } from '@grove/engine/internal/sessions/session-attach-queue';
import { OutgoingFrames } from '@grove/engine/internal/delivery/outgoing-frames';

export interface CrowdCounts {
  /** Number of ticks that held back a batch of events. */
  eventBatches: number;
  /** Number of periodic checks that found more attaches waiting than a tick admits. */
  attachBacklogs: number;
}

const frames = OutgoingFrames.prototype as unknown as { isBatchDue(): boolean };
const attaches = AttachQueue.prototype;

/** Calls `run`, and counts how often the engines reach the code that only many clients reach. No metric reports this. */
export function countCrowdPaths(run: () => void): CrowdCounts {
  const counts = { eventBatches: 0, attachBacklogs: 0 };
  const { isBatchDue } = frames;
  const { takeWasBacklogged } = attaches;
  frames.isBatchDue = function (): boolean {
    const isDue = isBatchDue.call(this);
    if (!isDue) counts.eventBatches++;
    return isDue;
  };
  attaches.takeWasBacklogged = function (): boolean {
    const wasBacklogged = takeWasBacklogged.call(this);
    if (wasBacklogged) counts.attachBacklogs++;
    return wasBacklogged;
  };
  try {
    run();
  } finally {
    frames.isBatchDue = isBatchDue;
    attaches.takeWasBacklogged = takeWasBacklogged;
  }
  return counts;
}
