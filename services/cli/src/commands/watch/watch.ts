import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, watchStream, type WatchEvent, type WatchStream } from '@grove/typescript';
import { longRunningOptions, type Context } from '../../client/context';
import { CliError, formatError, hasCode } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { jsonData, megabytes, table } from '../../output/format';
import { colored, textOf } from '../../output/piece';
import { clockTime } from '../../output/times';
import { textOfBytes, escapeControlsInLine } from '../../output/escape-controls';

const words = {
  created: colored('green', 'created'),
  deleted: colored('red', 'deleted'),
  dataChanged: colored('yellow', 'data changed'),
  childrenChanged: colored('cyan', 'children changed'),
} as const;

/** At a terminal, values are truncated to this many bytes. */
const SHOWN_BYTES = 500;

export interface WatchCommandOptions {
  readonly recursive?: boolean;
  readonly count?: number;
  readonly data?: boolean;
  readonly previous?: boolean;
  readonly time?: boolean;
}

/** Extra time after --timeout, in which the stream can report its own, more specific error. */
const LAST_ERROR_MS = 1_000;
const TIMER_MS_MAX = 2 ** 31 - 1;
/** A shorter interruption, such as a failover, is not reported. */
const OUTAGE_MS_MIN = 1_000;

/** Prints events until Ctrl-C, or until `count` events have been printed. */
export async function watch(context: Context, path: string, options: WatchCommandOptions): Promise<void> {
  checkPath(path);
  const { terminal } = context;
  const stream = watchStream(
    path,
    longRunningOptions(context, {
      recursive: options.recursive === true,
      giveUpAfterMs: context.timeoutMs,
      withData: options.data === true,
      withPreviousData: options.previous === true,
    }),
  );
  void terminal.interrupted.then(() => stream.return());
  stream.live().then(
    () => terminal.progress('watching; press Ctrl-C to stop'),
    () => {
      // Ignore the error here, because the loop below receives and reports the same error.
    },
  );
  const stopReporting = reportOutages(context, stream);
  try {
    await unlessTooLate(context, stream);
    await Promise.race([printEvents(context, stream, options), terminal.interrupted]);
  } finally {
    stopReporting();
  }
}

/** Reports on stderr when no replica serves the stream, and when one does again. Returns a function that stops the reports. */
function reportOutages({ terminal, timeoutMs }: Context, stream: WatchStream): () => void {
  let timer: NodeJS.Timeout | undefined;
  let [wasLive, isReported, lastFailure] = [false, false, ''];
  const report = (): void => {
    isReported = true;
    terminal.progress('');
    const problem = wasLive ? 'lost contact with the cluster' : 'cannot reach the cluster';
    terminal.hint(`grove: ${problem} (${lastFailure}); retrying for up to ${timeoutMs / 1_000} s in total (--timeout)`);
  };
  stream.onContact = (failure) => {
    if (failure !== null) {
      if (failure.code === ErrorCode.AUTHFAILED && wasLive && failure.message !== lastFailure)
        terminal.note(`grove: ${formatError(failure)}; retrying for up to ${timeoutMs / 1_000} s in total (--timeout)`);
      lastFailure = failure.message;
      timer ??= setTimeout(report, OUTAGE_MS_MIN);
      return;
    }
    clearTimeout(timer);
    if (isReported) terminal.hint(wasLive ? 'grove: reconnected; the watch continues where it stopped' : 'grove: connected');
    [timer, wasLive, isReported, lastFailure] = [undefined, true, false, ''];
  };
  return () => clearTimeout(timer);
}

/** Yields the stream's events. A lost permission is treated as an outage: it is reported, and ends the watch only after --timeout. */
async function* throughRefusals({ terminal, timeoutMs }: Context, stream: WatchStream): AsyncGenerator<WatchEvent> {
  await stream.live();
  let refusedAtMs: number | null = null;
  const { onContact } = stream;
  stream.onContact = (failure) => {
    onContact(failure);
    if (failure !== null || refusedAtMs === null) return;
    refusedAtMs = null;
    terminal.hint('grove: access is restored; the watch continues where it stopped');
  };
  for (;;) {
    try {
      yield* stream;
      return;
    } catch (error) {
      if (!hasCode(error, ErrorCode.NOAUTH) || performance.now() - (refusedAtMs ?? Infinity) >= timeoutMs) throw error;
      if (refusedAtMs === null) terminal.note(`grove: ${formatError(error)}; retrying for up to ${timeoutMs / 1_000} s (--timeout)`);
      refusedAtMs ??= performance.now();
    }
  }
}

async function printEvents(context: Context, stream: WatchStream, options: WatchCommandOptions): Promise<void> {
  const { terminal, output } = context;
  let left = options.count ?? Infinity;
  const widths = [0, 0, words.dataChanged.text.length];
  for await (const event of throughRefusals(context, stream)) {
    const time = options.time === true ? new Date().toISOString() : null;
    const { type, path: changed, zxid } = event;
    if (output === 'json') terminal.out(`${JSON.stringify({ ...(time !== null && { time }), ...jsonEvent(event) })}\n`);
    else if (terminal.isInteractive) {
      const cells = [
        colored('grey', clockTime(Date.now())),
        String(zxid),
        words[type],
        [changed, ...valuesOf(event, shownValue)].join('  '),
      ];
      terminal.out(table([cells], widths));
    } else {
      const parts = [String(zxid), textOf(words[type]), changed, ...valuesOf(event, writtenValue)];
      terminal.out(`${(time === null ? parts : [time, ...parts]).join('  ')}\n`);
    }
    left--;
    if (left <= 0) break;
    await terminal.drained();
  }
}

/**
 * Throws if the watch is not established within --timeout. The stream applies that limit only between attempts, and an attempt can take
 * longer, for example while the replica waits for a token's issuer.
 */
async function unlessTooLate({ timeoutMs }: Context, stream: WatchStream): Promise<void> {
  const waiting = new AbortController();
  const settled = stream.live().catch(() => undefined);
  const late = sleep(Math.min(timeoutMs + LAST_ERROR_MS, TIMER_MS_MAX), 'late', { signal: waiting.signal }).catch(() => undefined);
  const result = await Promise.race([settled, late]);
  waiting.abort();
  if (result !== 'late') return;
  await stream.return();
  throw new CliError(
    `could not start the watch within ${timeoutMs / 1_000} s; check that the replicas are running and, if you use a token, that they can reach its issuer`,
  );
}

function jsonEvent({ type, path, zxid, cursor, ...values }: WatchEvent): object {
  const { data, previousData, ...otherFields } = values;
  return {
    type,
    path,
    zxid,
    cursor: cursor.toBase64(),
    ...otherFields,
    ...(data !== undefined && jsonData(data)),
    ...(previousData !== undefined && { previous: jsonData(previousData) }),
  };
}

function valuesOf(event: WatchEvent, textOfValue: (data: Uint8Array) => string): string[] {
  const value = (word: string, data: Uint8Array | undefined, isAbsent: boolean | undefined): string[] => {
    if (isAbsent === true) return [`${word} (no longer held)`];
    return data === undefined ? [] : [`${word} ${textOfValue(data)}`];
  };
  return [...value('now', event.data, event.dataAbsent), ...value('before', event.previousData, event.previousDataAbsent)];
}

function writtenValue(data: Uint8Array): string {
  return JSON.stringify(jsonData(data).data);
}

/** Formats a value for a terminal: escapes binary bytes and truncates long data. */
function shownValue(data: Uint8Array): string {
  const text = textOfBytes(data.subarray(0, SHOWN_BYTES));
  return `"${escapeControlsInLine(text)}"${data.length > SHOWN_BYTES ? ` … (${megabytes(data.length)})` : ''}`;
}
