import { basename, dirname } from 'node:path';
import { streamBackup, writeBackup } from '../../index';
import { stateMarksOf, type StateMarks } from '@grove/engine';
import { lineageOf } from '@grove/wire';
import { decrypterFor, type Cipher } from '../format/encryption';
import { SNAPSHOTS, clusterIdOf } from '../format/object-names';
import { Timeline } from '../format/timeline';
import { locationText, type Location, type S3Options } from '../storage/location';
import { messageOf, type ObjectStorage } from '../storage/object-storage';
import { openStorage } from '../storage/open-storage';
import { readCatalog, type Catalog } from './catalog';
import { pointText, type Moment, type Point } from './moment';
import { UnrecoverableError, readState, type PastState, type ReadOptions } from './past-state';
import { KEEP_NAME, findRenamedTimelines, type RenamedTimeline } from './renamed-timelines';

const CHUNK_BYTES = 1024 * 1024;
const NAMES_SHOWN = 5;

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
    private readonly names: readonly string[],
  ) {}

  static async open({ location, s3, identityFiles }: BackupAddress): Promise<BackupReader> {
    const decrypter = await decrypterFor(identityFiles);
    const last = basename(location.type === 's3' ? location.prefix : location.path);
    const only = clusterIdOf(last) === null ? null : last;
    const storage = await openStorage(only === null ? location : parentOf(location), s3);
    try {
      const reader = await BackupReader.over(storage, decrypter, only);
      if (reader !== null) return reader;
      throw new UnrecoverableError(`${locationText(location)} ${await describeOtherContent(storage, only)}`);
    } catch (error) {
      storage.close();
      throw error;
    }
  }

  /** Selects the timeline `only`, or all timelines if it is null. Returns null if there is no such timeline. */
  static async over(storage: ObjectStorage, decrypter: Cipher | null, only: string | null): Promise<BackupReader | null> {
    const names = await Array.fromAsync(storage.list(''));
    // A skipped timeline may be the newest one.
    const [renamed] = only === null ? await findRenamedTimelines(storage, names) : [];
    if (renamed !== undefined)
      throw new UnrecoverableError(`${renamed.url} ${renamed.problem}. To leave it out, move it elsewhere, or use the URL of one timeline`);
    const timelines = names.filter((name) => clusterIdOf(name) !== null).map((name) => new Timeline(storage, name, decrypter));
    const selected = timelines.filter(({ name }) => only === null || name === only);
    return selected.length === 0 ? null : new BackupReader(storage, timelines, selected, names);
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

  /** Returns the newest write and the highest sequence floor of a timeline's cluster, including its timelines from other recoveries. */
  async highWaterMarks(catalog: Catalog): Promise<{ readonly newest: Point; readonly sequenceFloor: number }> {
    let newest = { zxid: 0, timeMs: 0 };
    let zxid = 0;
    let sequenceFloor = 0;
    for (const timeline of this.timelinesOfCluster(catalog)) {
      const { head, snapshots, logs } = timeline === catalog.timeline ? catalog : await readCatalog(timeline);
      const ends = [...snapshots, ...logs, { index: head?.index ?? 0, timeMs: head?.completeMs ?? 0 }];
      for (const { index, timeMs } of ends) {
        zxid = Math.max(zxid, index);
        // Without a head, the floor is unknown. The time since the other timelines must then make up for it.
        if (index > newest.zxid && (head !== null || timeline === catalog.timeline)) newest = { zxid: index, timeMs };
      }
      sequenceFloor = Math.max(sequenceFloor, head?.sequenceFloor ?? 0);
    }
    return { newest: { ...newest, zxid }, sequenceFloor };
  }

  /** Returns the sequence counters and revocations at the end of each timeline of the cluster, except for the state at `moment` itself. */
  async otherStates(
    catalog: Catalog,
    moment: Moment,
    options: ReadOptions,
    onUnreadable: (url: string, reason: string) => void,
  ): Promise<StateMarks[]> {
    const isLatest = moment.type === 'latest' || (moment.type === 'zxid' && moment.zxid === catalog.periods.at(-1)?.to.zxid);
    const states: StateMarks[] = [];
    const renamed = await findRenamedTimelines(this.storage, this.names).catch((error: unknown): RenamedTimeline[] => [
      { url: this.storage.urlOf(''), problem: `cannot be searched for renamed timelines: ${messageOf(error)}` },
    ]);
    for (const { url, problem } of renamed) onUnreadable(url, `it ${problem}`);
    for (const timeline of this.timelinesOfCluster(catalog)) {
      if (timeline === catalog.timeline && isLatest) continue;
      try {
        const { tree, header } = await readState(await readCatalog(timeline), { type: 'latest' }, { ...options, acceptsOutdated: true });
        states.push(stateMarksOf({ tree, lineage: lineageOf(header) }));
      } catch (error) {
        // A damaged timeline, or one with another key, must not prevent the recovery of an intact moment.
        onUnreadable(timeline.url, messageOf(error));
      }
    }
    return states;
  }

  close(): void {
    this.storage.close();
  }

  private timelinesOfCluster({ timeline }: Catalog): Timeline[] {
    return this.timelines.filter(({ name }) => clusterIdOf(name) === clusterIdOf(timeline.name));
  }
}

/** Completes the error message for a location without a timeline. */
async function describeOtherContent(storage: ObjectStorage, only: string | null): Promise<string> {
  const names = only === null ? await Array.fromAsync(storage.list('')) : [];
  if (names.some((name) => `${name}/` === SNAPSHOTS)) return `is a renamed timeline; ${KEEP_NAME}`;
  const file = names.filter((name) => name.endsWith('.backup')).at(-1);
  if (file !== undefined) return `contains backup files, not a continuous backup; name one file, such as ${storage.urlOf(file)}`;
  if (only !== null) return 'contains no continuous backup; see grove backup list for the timelines';
  if (names.length === 0)
    return "contains no continuous backup, and nothing else; check the path or prefix against the replicas' --backup-url";
  const listed = `${names.slice(0, NAMES_SHOWN).join(', ')}${names.length > NAMES_SHOWN ? ', …' : ''}`;
  return `contains no continuous backup, only ${listed}; use the replicas' --backup-url (${KEEP_NAME})`;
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
