import { CallError } from '../../calls';
import { callInOrder } from '../in-order';
import type { ServerLimits } from './write-plan';

/** Limits for one multi. They keep its conversion from JSON short, and other clients' latency low. */
const partsMax = 1_000;
const bytesMax = 250_000;

interface Operations {
  readonly parts: readonly object[];
}

/** Splits items into as few multis as the limits allow, in order. An item that exceeds the limits gets a multi of its own. */
export function batchesOf<T extends Operations>(items: readonly T[], { maxMultiParts, maxFrameBytes }: ServerLimits): readonly T[][] {
  const batches: T[][] = [];
  let [parts, bytes] = [Infinity, 0];
  for (const item of items) {
    const size = new TextEncoder().encode(JSON.stringify(item.parts)).length;
    if (parts + item.parts.length > Math.min(partsMax, maxMultiParts) || bytes + size > Math.min(bytesMax, maxFrameBytes / 2)) {
      batches.push([]);
      [parts, bytes] = [0, 0];
    }
    batches.at(-1)?.push(item);
    parts += item.parts.length;
    bytes += size;
  }
  return batches;
}

/** Runs one multi. It takes no abort signal, because the outcome of an aborted write would be unknown. */
export async function commit(items: readonly Operations[]): Promise<void> {
  await callInOrder('Multi', { parts: items.flatMap(({ parts }) => parts) });
}

/** Returns true if a write failed because another client changed a znode after it was read. */
export function isConflict(error: unknown): boolean {
  return error instanceof CallError && ['BADVERSION', 'NOTEMPTY', 'NONODE', 'NODEEXISTS'].includes(error.reason);
}

/** Returns true if a failed write may have been applied nevertheless. */
export function isOutcomeUnknown(error: unknown): boolean {
  return error instanceof CallError && ['OUTCOMEUNKNOWN', 'CONNECTIONLOSS', 'OPERATIONTIMEOUT'].includes(error.reason);
}
