import { encodeBlockBody, operationTypeOf, pathOfOperation, readGroupHeader, visitBlockBody } from '@grove/wire';
import type { Caller } from '../api';
import type { Context } from '../context';
import type { SlowRequest } from '../ports';
import { truncatePath } from './truncate-path';

/** Rate limit for slow-request reports. After a disk stall, thousands of requests are slow for the same reason. */
const REPORTS_MAX = 10;
const REPORT_WINDOW_MS = 10_000;

/** Timing data for a local client's write. The data is available once the write is applied. */
export interface AppliedWrite {
  /** The encoded group that contains the write, and the write's entry number. */
  readonly group: Uint8Array;
  readonly number: number;
  readonly zxid: number;
  readonly caller: Caller | undefined;
  readonly arrivedMs: number;
  /** When the write was last sent to the leader. */
  readonly sentMs: number;
  readonly appliedMs: number;
}

/** Timing data for a read, or for a request that was queued with reads. */
export interface AnsweredRead {
  readonly field: number;
  readonly frame: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly sessionId: number;
  readonly caller: Caller | undefined;
  readonly ms: number;
  /** What the request waited for. Used as the name of the phase in `SlowRequest.parts`. */
  readonly waitedFor: 'leader' | 'state' | 'queue';
}

/** Reports slow requests with a latency breakdown. For a request that is not slow, the only overhead is one comparison. */
export class SlowRequests {
  /** Requests that take longer than this are reported. Infinity disables reporting. */
  readonly slowMs = this.context.options.slowRequestMs === 0 ? Infinity : this.context.options.slowRequestMs;
  private untilMs = 0;
  private reported = 0;
  private suppressedCount = 0;

  constructor(private readonly context: Context) {}

  write({ group, number, zxid, caller, arrivedMs, sentMs, appliedMs }: AppliedWrite): void {
    if (!this.mayReport()) return;
    const time = this.context.blockTimes.of(zxid);
    const parts: { name: string; ms: number }[] = [];
    let fromMs = arrivedMs;
    const part = (name: string, untilMs: number | undefined): void => {
      if (untilMs === undefined || untilMs < fromMs) return;
      parts.push({ name, ms: untilMs - fromMs });
      fromMs = untilMs;
    };
    part('waiting', sentMs);
    part('leader', time?.appendedMs);
    part('majority', time?.committedMs);
    part('apply', appliedMs);
    const diskMs = time === null || time.durableMs === 0 ? null : time.durableMs - time.appendedMs;
    const found = { field: 0, path: '', sessionId: 0, host: '' };
    const first = readGroupHeader(group)?.firstNumber ?? 0;
    const count = readGroupHeader(group)?.count ?? 0;
    let at = first;
    visitBlockBody(encodeBlockBody(0, [group]), count, {
      onTime: () => undefined,
      onEntry: (_origin, { buffer, operationStart: start, operationEnd: end, sessionId, caller: identities }) => {
        if (at === number && end > start) {
          found.field = fieldAt(buffer, start);
          found.path = pathOfOperation(found.field, buffer, start, end);
          found.sessionId = sessionId;
          found.host = identities.find((identity) => identity.startsWith('ip:'))?.slice(3) ?? '';
        }
        at += 1;
      },
    });
    this.finish(found.field, found.path, found.sessionId, caller?.address ?? found.host, appliedMs - arrivedMs, parts, diskMs);
  }

  read({ field, frame, start, end, sessionId, caller, ms, waitedFor }: AnsweredRead): void {
    if (!this.mayReport()) return;
    this.finish(field, pathOfOperation(field, frame, start, end), sessionId, caller?.address ?? '', ms, [{ name: waitedFor, ms }], null);
  }

  private mayReport(): boolean {
    const nowMs = this.context.nowMs();
    if (nowMs >= this.untilMs) {
      this.untilMs = nowMs + REPORT_WINDOW_MS;
      this.reported = 0;
    }
    if (this.reported < REPORTS_MAX) return true;
    this.suppressedCount += 1;
    return false;
  }

  private finish(
    field: number,
    path: string,
    sessionId: number,
    address: string,
    ms: number,
    parts: SlowRequest['parts'],
    diskMs: number | null,
  ): void {
    this.reported += 1;
    this.context.host.observe.slowRequest({
      operation: operationTypeOf(field) ?? 'session',
      path: truncatePath(path),
      sessionId,
      address,
      ms,
      parts,
      diskMs,
      suppressedCount: this.suppressedCount,
    });
    this.suppressedCount = 0;
  }
}

/** Returns the field number of the tag at `start`. */
function fieldAt(buffer: Uint8Array, start: number): number {
  const first = buffer[start] ?? 0;
  return first < 0x80 ? first >> 3 : ((first & 0x7f) | ((buffer[start + 1] ?? 0) << 7)) >> 3;
}
