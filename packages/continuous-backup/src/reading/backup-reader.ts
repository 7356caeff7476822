import { basename, dirname } from 'node:path';
import { streamBackup, writeBackup } from '@grove/backup';
import { decrypterFor } from '../format/encryption';
import { clusterIdOf } from '../format/object-names';
import { Timeline } from '../format/timeline';
import { locationText } from '../storage/location';
import type { Location, S3Options } from '../storage/location';
import { collect } from '../storage/object-storage';
import type { ObjectStorage } from '../storage/object-storage';
import { openStorage } from '../storage/open-storage';
import { readCatalog } from './catalog';
import type { Catalog } from './catalog';
import { pointText } from './moment';
import type { Point } from './moment';
import { UnrecoverableError } from './past-state';
import type { PastState } from './past-state';

const CHUNK_BYTES = 1024 * 1024;

export interface BackupAddress {
  /** The replicas' `--backup-url`, or one timeline under it. */
  readonly location: Location;
  readonly s3: S3Options;
  readonly identityFiles: readonly string[];
}

/** Read-only access to a continuous backup. */
export class BackupReader {
  private constructor(
    private readonly storage: ObjectStorage,
    /** All timelines under the backup URL, including those that the address does not select. */
    private readonly timelines: readonly Timeline[],
    /** The timelines that the address selects. There is at least one. */
    private readonly selected: readonly Timeline[],
  ) {}

  static async open({ location, s3, identityFiles }: BackupAddress): Promise<BackupReader> {
    const decrypter = await decrypterFor(identityFiles);
    const last = basename(location.type === 's3' ? location.prefix : location.path);
    const only = clusterIdOf(last) === null ? null : last;
    const storage = await openStorage(only === null ? location : parentOf(location), s3);
    try {
      const names = (await collect(storage.list(''))).filter((name) => clusterIdOf(name) !== null);
      const timelines = names.map((name) => new Timeline(storage, name, decrypter));
      const selected = timelines.filter(({ name }) => only === null || name === only);
      if (selected.length > 0) return new BackupReader(storage, timelines, selected);
      throw new UnrecoverableError(`${locationText(location)} contains no continuous backup; use the replicas' --backup-url`);
    } catch (error) {
      storage.close();
      throw error;
    }
  }

  /** Returns the selected timelines, the most recently written one last. */
  async catalogs(): Promise<Catalog[]> {
    const catalogs: Catalog[] = [];
    for (const timeline of this.selected) catalogs.push(await readCatalog(timeline));
    const endMs = ({ periods }: Catalog): number => periods.at(-1)?.to.timeMs ?? 0;
    return catalogs.sort((one, other) => endMs(one) - endMs(other));
  }

  /** Returns the only selected timeline. It never guesses: the newest timeline may be that of a test copy or of an empty cluster. */
  async onlyCatalog(): Promise<Catalog> {
    const catalogs = await this.catalogs();
    const [only] = catalogs;
    if (only !== undefined && catalogs.length === 1) return only;
    const choices = catalogs.map(({ timeline, periods }) => {
      const [from, to] = [periods[0]?.from, periods.at(-1)?.to];
      return `\n  ${timeline.url}  ${from === undefined || to === undefined ? 'no snapshot' : `${pointText(from)} to ${pointText(to)}`}`;
    });
    throw new UnrecoverableError(
      `the backup has ${catalogs.length} timelines, one for each cluster and each recovery. Use one of these URLs:${choices.join('')}`,
    );
  }

  /** Returns the newest write of a timeline's cluster that any timeline records, including timelines from other recoveries. */
  async newestWrite({ timeline, head, snapshots, logs }: Catalog): Promise<Point> {
    let newest = { zxid: head?.index ?? 0, timeMs: head?.completeMs ?? 0 };
    const note = (zxid: number, timeMs: number): void => {
      if (zxid > newest.zxid) newest = { zxid, timeMs };
    };
    for (const { index, timeMs } of [...snapshots, ...logs]) note(index, timeMs);
    for (const other of this.timelines.filter(({ name }) => clusterIdOf(name) === clusterIdOf(timeline.name))) {
      const { head: found } = await other.head();
      if (found !== null) note(found.index, found.completeMs);
    }
    return newest;
  }

  close(): void {
    this.storage.close();
  }
}

function parentOf(location: Location): Location {
  if (location.type === 'directory') return { ...location, path: dirname(location.path) };
  return { ...location, prefix: location.prefix.split('/').slice(0, -1).join('/') };
}

/** Writes a state as an ordinary backup, to a file or a stream. If `onProgress` throws, no file is left. */
export async function writeState(
  target: string | { write(piece: Uint8Array): Promise<void> },
  { tree, header }: PastState,
  replaces: boolean,
  onProgress: (line: string) => void,
): Promise<void> {
  const cursor = tree.beginSnapshot();
  function* chunks(): Generator<Uint8Array> {
    for (let chunk = cursor.next(CHUNK_BYTES); chunk !== null; chunk = cursor.next(CHUNK_BYTES)) yield chunk;
  }
  try {
    const onBytes = (bytes: number): void => onProgress(`writing the backup: ${(bytes / 1e6).toFixed(1)} MB`);
    if (typeof target === 'string') await writeBackup(target, header, chunks(), { replaces, onProgress: onBytes });
    else await streamBackup(target, header, chunks(), onBytes);
  } finally {
    cursor.release();
  }
}
