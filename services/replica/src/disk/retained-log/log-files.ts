import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The names of the files that contain log blocks, in the live log and in the retained log. */

/** The first indexes of two blocks. */
export interface IndexRange {
  readonly first: number;
  readonly last: number;
}

/**
 * A retained file is named after its database's unique ID and its name in that database, such as `3f9c…-000003.log`. After the file is
 * complete, its name begins with its index range: `1200_5800_3f9c…-000003.log`.
 */
export interface RetainedName {
  readonly id: string;
  readonly range: IndexRange | null;
}

const RETAINED_NAME = /^(?:(\d+)_(\d+)_)?([0-9a-z]+-\d+\.(?:log|sst))$/;
const SEGMENT_NAME = /^stretch-\d+$/;
const DATA_FILE_NAME = /^\d+\.(?:log|sst)$/;

export function retainedDirectory(dataDir: string): string {
  return join(dataDir, 'history', 'log');
}

export function parseRetainedName(name: string): RetainedName | null {
  const [, first, last, id] = RETAINED_NAME.exec(name) ?? [];
  if (id === undefined) return null;
  return { id, range: first === undefined ? null : { first: Number(first), last: Number(last) } };
}

export function retainedName({ id, range }: RetainedName): string {
  return range === null ? id : `${range.first}_${range.last}_${id}`;
}

/** Returns the ID of a segment's file. Segment and file numbers are reused after a quarantine or recovery, but a database's ID is not. */
export function idOf(segment: string, name: string): string {
  return `${readFileSync(join(segment, 'IDENTITY'), 'latin1').replace(/[^0-9a-z]/g, '')}-${name}`;
}

/** Returns the directories of the live log's segments. */
export function liveSegments(dataDir: string): string[] {
  const log = join(dataDir, 'log');
  const later = namesIn(log).filter((name) => SEGMENT_NAME.test(name));
  return [log, ...later.map((name) => join(log, name))];
}

/** Returns the names of a segment's write-ahead logs and tables, oldest first. */
export function dataFilesIn(segment: string): string[] {
  return namesIn(segment)
    .filter((name) => DATA_FILE_NAME.test(name))
    .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
}

/** Lists a directory. A missing directory counts as empty. */
export function namesIn(directory: string): string[] {
  return unlessMissing(() => readdirSync(directory)) ?? [];
}

/** Runs a file operation, and returns null if the file does not exist. RocksDB and the replica delete files at any time. */
export function unlessMissing<T>(operation: () => T): T | null {
  try {
    return operation();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
