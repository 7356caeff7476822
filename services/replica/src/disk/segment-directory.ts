import { existsSync, readdirSync, rm, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { SegmentDirectory } from '@grove/storage';
import type { ExpectedFiles } from './expected-files';
import type { RetainedLog } from './retained-log/retained-log';
import { RetainedSegment } from './retained-segment';
import { openRocksDb } from './rocksdb-store';
import { syncDirectory } from './sync-directory';

const NAME = /^stretch-([1-9][0-9]*)$/;
const RESOURCE_EXHAUSTED = /No space left|quota exceeded|Too many open files|No file descriptors/i;
const RECURSIVE = { recursive: true, force: true };

/**
 * Manages the log segments on disk. Each segment is a RocksDB database in a subdirectory of the log directory. The caller must hold the
 * log's lock.
 */
export function openSegmentDirectory(
  log: string,
  writeBufferSize: number,
  retained: RetainedLog,
  files: ExpectedFiles,
  onFailure: (error: Error) => void,
): SegmentDirectory {
  const pathOf = (number: number): string => join(log, `stretch-${number}`);
  const numbers: number[] = [];
  for (const number of segmentNumbers(log)) {
    if (holdsData(pathOf(number))) numbers.push(number);
    // Delete a partially created or partially removed segment, because it might fail to open.
    else rmSync(pathOf(number), RECURSIVE);
  }
  for (const number of numbers) files.addDatabase(pathOf(number));
  return {
    numbers,
    open(number, done) {
      const isNew = !existsSync(pathOf(number));
      retained.beforeOpen(pathOf(number));
      openRocksDb(pathOf(number), { writeBufferSize }, onFailure, (error, database) => {
        const store = database === null ? null : new RetainedSegment(database, pathOf(number), writeBufferSize, retained);
        if (store !== null) files.addDatabase(pathOf(number));
        if (store !== null) syncDirectory(log, (syncError) => done(syncError, syncError === null ? store : null));
        else if (isNew && RESOURCE_EXHAUSTED.test(error?.message ?? '')) rm(pathOf(number), RECURSIVE, () => done(null, null));
        else done(error, null);
      });
    },
    read(number, done) {
      openRocksDb(pathOf(number), { writeBufferSize, readOnly: true }, onFailure, (error, store) => {
        // Treat every error except a disk I/O failure as a lost segment, because RocksDB has too many different messages for missing or
        // corrupted files to match them individually.
        const isLost = error !== null && (!error.message.startsWith('IO error') || error.message.includes('No such file'));
        done(isLost ? null : error, store);
      });
    },
    remove(number, done) {
      files.removeDatabase(pathOf(number));
      void retained.whenCopied().then(() => rm(pathOf(number), RECURSIVE, (error) => done(error ?? null)));
    },
  };
}

/** Returns the directories of the log segments that hold data, oldest first. Changes nothing, so it needs no lock. */
export function listSegmentDatabases(log: string): string[] {
  return segmentNumbers(log)
    .sort((a, b) => a - b)
    .map((number) => join(log, `stretch-${number}`))
    .filter(holdsData);
}

function segmentNumbers(log: string): number[] {
  return readdirSync(log).flatMap((name) => NAME.exec(name)?.slice(1).map(Number) ?? []);
}

/** A running replica can delete a file after it is listed. RocksDB does so only after it has moved the file's data to another file. */
function holdsData(directory: string): boolean {
  return readdirSync(directory).some(
    (name) => /\.(log|sst)$/.test(name) && statSync(join(directory, name), { throwIfNoEntry: false })?.size !== 0,
  );
}
