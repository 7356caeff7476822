import { logsAmong, snapshotsAmong, type ZxidFile } from '../files/file-names';
import { FileReader } from '../files/file-reader';
import { readLog, type LogBatch, type LogPosition } from '../files/log-file';
import { FileChangedError, damaged, unsupported } from '../migration-error';
import type { ServerFile, ServerFiles } from '../server-files';
import { zxidOf } from '../zxid';

const NUMBER_FILE_BYTES_MAX = 256;
const BOOKMARKS_MAX = 4096;

/** A server's files at one moment. */
export interface ServerView {
  readonly id: number | null;
  readonly currentEpoch: number | null;
  readonly acceptedEpoch: number | null;
  readonly logs: readonly ZxidFile[];
  readonly snapshots: readonly ZxidFile[];
  readonly lastRecord: LogPosition | null;
  /** The zxid of the last record or of the newest snapshot, whichever is greater. The server would vote with it. */
  readonly lastZxid: number;
  /** Describes a partly written record at the end of the log. */
  readonly torn: string | null;
}

export interface ReadOptions {
  readonly signal: AbortSignal | undefined;
  /** Whether to read each log's padding, once, in search of damage. It takes time that does not depend on the new transactions. */
  readonly checksPadding: boolean;
}

/** Reads one server's log as a single sequence, and remembers positions in it so that later reads can skip what is old. */
export class Server {
  /** Positions of records, by ascending zxid. Each is verified when it is used. */
  private bookmarks: LogPosition[] = [];
  private readonly checkedLogs = new Set<string>();

  constructor(readonly files: ServerFiles) {}

  async scan(options: ReadOptions): Promise<ServerView> {
    const reader = new FileReader(this.files, options.signal);
    const files = await reader.list();
    const id = await readNumber(reader, files, 'myid');
    const currentEpoch = await readNumber(reader, files, 'currentEpoch');
    const acceptedEpoch = await readNumber(reader, files, 'acceptedEpoch');
    const [logs, snapshots] = [logsAmong(files), snapshotsAmong(files)];
    for (const [name, zxid] of [
      ['currentEpoch', zxidOf(currentEpoch ?? 0, 0)],
      ['acceptedEpoch', zxidOf(acceptedEpoch ?? 0, 0)],
      [snapshots.at(-1)?.name ?? '', snapshots.at(-1)?.zxid ?? 0],
    ] as const) {
      if (!Number.isSafeInteger(zxid)) throw unsupported(reader.locate(name), 0, 'a zxid of 2^53 or more');
    }
    let lastRecord: LogPosition | null = null;
    let torn: string | null = null;
    for await (const { previous, records, tornOffset, log } of this.read(logs, Infinity, options)) {
      const last = records.at(-1);
      lastRecord = last === undefined ? (previous ?? lastRecord) : positionOf(last);
      if (tornOffset !== null) torn = `${reader.locate(log.name)} ends with a partly written record at offset ${tornOffset}`;
    }
    const lastZxid = Math.max(lastRecord?.zxid ?? 0, snapshots.at(-1)?.zxid ?? 0);
    return { id, currentEpoch, acceptedEpoch, logs, snapshots, lastRecord, lastZxid, torn };
  }

  /**
   * Yields the log to its end. The newest record that is not after `zxid`, if there is one, appears as a record or as `previous`.
   *
   * @param rereads Whether that record must appear as a record, with its body.
   */
  async *read(
    logs: readonly ZxidFile[],
    zxid: number,
    options: ReadOptions,
    rereads = false,
  ): AsyncGenerator<LogBatch & { log: ZxidFile }> {
    const reader = new FileReader(this.files, options.signal);
    // A server that was killed can leave a log without records. The record before such a log is in an earlier one.
    for (let first = Math.max(0, logs.filter((log) => log.zxid <= zxid).length - 1); ; first -= 1) {
      let hasRecords = false;
      for (const log of logs.slice(first)) {
        for await (const batch of this.readFile(reader, log.name, rereads ? zxid - 1 : zxid, options)) {
          hasRecords ||= batch.previous !== null || batch.records.length > 0;
          yield { ...batch, log };
        }
        if (!hasRecords && first > 0) break;
      }
      if (hasRecords || first === 0) return;
    }
  }

  /** Returns the newest record that is not after `zxid`. */
  async recordAtOrBefore(logs: readonly ZxidFile[], zxid: number, signal: AbortSignal | undefined): Promise<LogPosition | null> {
    let found: LogPosition | null = null;
    for await (const { previous, records } of this.read(logs, zxid, { signal, checksPadding: false })) {
      for (const record of previous === null ? records : [previous, ...records]) {
        if (record.zxid > zxid) return found;
        found = record;
      }
    }
    return found;
  }

  /** Reads a file from the last valid bookmark that is not after `zxid`. */
  private async *readFile(reader: FileReader, file: string, zxid: number, options: ReadOptions): AsyncGenerator<LogBatch> {
    const checksPadding = options.checksPadding && !this.checkedLogs.has(file);
    const candidates = this.bookmarks.filter((bookmark) => bookmark.file === file && bookmark.zxid <= zxid);
    // Step back twice as far after each bookmark that has been truncated away.
    for (let back = 1; ; back *= 2) {
      const from = candidates.at(-back) ?? null;
      let hasBegun = false;
      try {
        for await (const batch of readLog(reader, file, from, checksPadding)) {
          hasBegun = true;
          const last = batch.records.at(-1);
          if (last !== undefined) this.addBookmark(positionOf(last));
          yield batch;
        }
        if (checksPadding) this.checkedLogs.add(file);
        return;
      } catch (error) {
        if (!(error instanceof FileChangedError) || hasBegun || from === null) throw error;
        this.bookmarks = this.bookmarks.filter((bookmark) => bookmark.file !== file || bookmark.offset < from.offset);
      }
    }
  }

  private addBookmark(position: LogPosition): void {
    const others = this.bookmarks.filter(({ zxid }) => zxid !== position.zxid);
    this.bookmarks = [...others.slice(-BOOKMARKS_MAX), position].sort((a, b) => a.zxid - b.zxid);
  }
}

/** Drops the body, which would keep a whole piece of the log in memory. */
function positionOf({ file, offset, end, zxid, stamp }: LogPosition): LogPosition {
  return { file, offset, end, zxid, stamp };
}

export async function readNumber(reader: FileReader, files: readonly ServerFile[], name: string): Promise<number | null> {
  if (!files.some((file) => file.name === name)) return null;
  const [line = ''] = (await reader.read(name, 0, NUMBER_FILE_BYTES_MAX)).toString().split('\n');
  if (!/^\d{1,15}$/.test(line.trim())) throw damaged(reader.locate(name), 0, 'it does not hold a number');
  return Number(line.trim());
}
