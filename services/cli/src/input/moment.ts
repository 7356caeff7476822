import type { HistoryMoment } from '@grove/typescript';
import * as momentText from '@grove/backup/continuous/reading/moment-text';
import { InvalidArgumentError } from 'commander';

/** Parses a zxid, a time, or a duration before `nowMs`, as `grove-replica recover --at` does. */
export function momentOf(input: string, nowMs: number): HistoryMoment {
  try {
    return momentText.momentOf(input, nowMs);
  } catch (error) {
    throw error instanceof momentText.MomentError ? new InvalidArgumentError(error.message) : error;
  }
}

/** Parses the value of an option. */
export function parseMoment(text: string): HistoryMoment {
  return momentOf(text, Date.now());
}

/** Like `parseMoment`, for the end of a period. */
export function parseMomentOrNow(text: string): HistoryMoment | 'now' {
  return text.trim() === 'now' ? 'now' : parseMoment(text);
}
