import type { HistoryMoment } from '@grove/typescript';
import { usageError } from '../../errors/cli-error';
import { momentText } from '../../output/moments';

/** Rejects a period that ends before it starts. Only a replica can compare a time with a zxid. */
export function checkOrder(startOption: string, start: HistoryMoment | undefined, endOption: string, end: HistoryMoment | undefined): void {
  if (start === undefined || end === undefined || typeof start !== typeof end || start <= end) return;
  throw usageError(`${startOption} (${momentText(start)}) is after ${endOption} (${momentText(end)}); swap them`);
}
