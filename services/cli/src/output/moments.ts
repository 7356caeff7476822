import type { HistoryMoment, HistoryPoint } from '@grove/typescript';
import type { Terminal } from './terminal';
import { isoTime } from './times';

export type TimeFormat = (ms: number) => string;

/** Returns the format of times on standard output: local time at a terminal, and UTC otherwise. Notes always show local time. */
export function outputTimeFormat({ isInteractive }: Pick<Terminal, 'isInteractive'>): TimeFormat {
  return isInteractive ? isoTime : (ms) => new Date(ms).toISOString();
}

export function pointText({ zxid, timeMs }: HistoryPoint, time: TimeFormat = isoTime): string {
  return timeMs === 0 ? `zxid ${zxid}` : `zxid ${zxid} (${time(timeMs)})`;
}

export function momentText(moment: HistoryMoment, time: TimeFormat = isoTime): string {
  return typeof moment === 'number' ? `zxid ${moment}` : time(moment.getTime());
}

/** Shows how a moment was understood, and which state it selects. */
export function resolvedText(moment: HistoryMoment, point: HistoryPoint, time: TimeFormat = isoTime): string {
  return typeof moment === 'number' ? pointText(point, time) : `${momentText(moment, time)} (zxid ${point.zxid})`;
}
