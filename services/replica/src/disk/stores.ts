import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SegmentedStore, type JournalFile, type KeyValueStore, type TailMarkerFile } from '@grove/storage';
import { Feature } from '@grove/tree';
import { ensureNativeBinding } from '../native-binding';
import { probeForCrash } from './crash-probe';
import { markDiverged, setDivergedDataAside } from './diverged-data';
import { ExpectedFiles } from './expected-files';
import { JOURNAL_IS_SUPPORTED, JOURNAL_PAGES, openJournalFile, type FileJournal } from './journal-file';
import { OpeningMarker } from './opening-marker';
import { restrictAccess } from './restrict-access';
import { RetainedLog } from './retained-log/retained-log';
import { RetainedSegment } from './retained-segment';
import { isCorruption, logWriteBufferBytes, openRocksDb, type RocksDbStore, type StoreUse } from './rocksdb-store';
import { openSegmentDirectory } from './segment-directory';
import { openTailMarkerFile, type FileTailMarker } from './tail-marker-file';

/** Maximum size of a log segment. The active segment is held in memory, and creating a segment costs several syncs. */
const SEGMENT_BYTES_MAX = 16 * 1024 * 1024;
/**
 * Target number of log segments per snapshot interval. A segment can be deleted only when all its entries are obsolete, so each interval
 * should span several segments.
 */
const SEGMENTS_PER_SNAPSHOT = 8;

/** The persistent stores of a replica. */
export interface Stores {
  readonly log: KeyValueStore;
  readonly snapshots: KeyValueStore;
  readonly tailMarker: TailMarkerFile;
  readonly journal?: JournalFile;
  readonly files?: ExpectedFiles;
  /** Keeps the log's blocks for the history. */
  readonly retainedLog?: RetainedLog;
  /**
   * Records that startup has finished reading the stores. If the process exits before this is called, the next startup checks the stores
   * for corruption.
   */
  readonly markStarted?: () => void;
  /** Makes the next startup set a copy of the data aside. */
  readonly setAside?: (reason: string) => void;
}

export interface OpenOptions {
  /** Called after a corrupted store's directory has been renamed so that an empty store can replace it. */
  readonly onSetAside?: (event: { readonly store: StoreUse; readonly movedTo: string; readonly reason: string }) => void;
  /**
   * If true, the stores are checked for corruption even if the previous startup was not interrupted. Commands that are not restarted after
   * a crash set this option.
   */
  readonly alwaysProbe?: boolean;
  /** Called after the data of a diverged replica has been set aside. */
  readonly onDivergedCopy?: (directory: string) => void;
}

/**
 * Opens the stores in a data directory: the RocksDB databases `log` and `snapshots`, the tail marker file `witness` (which records the end
 * of the log) and, on Linux, the write-ahead file `journal`. Rejects if the native binding cannot be loaded or a store cannot be opened.
 * `onFailure` reports a later disk failure, after which the process must exit.
 */
export async function openStores(
  dataDir: string,
  onFailure: (error: Error) => void,
  snapshotEveryBytes = Infinity,
  options: OpenOptions = {},
): Promise<Stores> {
  const obstacle = ensureNativeBinding();
  if (obstacle !== null) throw new Error(obstacle);
  // Restrict access, because znodes may contain secrets.
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  restrictAccess(dataDir);
  const divergedCopy = setDivergedDataAside(dataDir);
  if (divergedCopy !== null) options.onDivergedCopy?.(divergedCopy);
  const logMarker = new OpeningMarker(join(dataDir, 'log'));
  const snapshotsMarker = new OpeningMarker(join(dataDir, 'snapshots'));
  logMarker.set();
  snapshotsMarker.set();
  const markStarted = (): void => {
    logMarker.clear();
    snapshotsMarker.clear();
  };
  const retainedLog = new RetainedLog(dataDir);
  retainedLog.beforeOpen(join(dataDir, 'log'));
  const files = new ExpectedFiles();
  // Open all stores concurrently, so that each store replays its write-ahead log on its own thread. If any store fails to open, the process
  // exits, so the other stores need no cleanup.
  const [log, snapshots, tailMarker, journal] = await Promise.all([
    openOrQuarantine(dataDir, 'log', logMarker, files, { ...options, onFailure }, (first, directory, onError) =>
      openLog(first, directory, snapshotEveryBytes / SEGMENTS_PER_SNAPSHOT, retainedLog, files, onError),
    ),
    openOrQuarantine(dataDir, 'snapshots', snapshotsMarker, files, { ...options, onFailure }, (store) => Promise.resolve(store)),
    opened<FileTailMarker>('tail marker file', (done) => openTailMarkerFile(join(dataDir, 'witness'), done)),
    JOURNAL_IS_SUPPORTED ? opened<FileJournal>('journal', (done) => openJournalFile(join(dataDir, 'journal'), JOURNAL_PAGES, done)) : null,
  ]);
  retainedLog.resume();
  for (const name of journal === null ? ['witness'] : ['witness', 'journal']) files.addOpenFile(join(dataDir, name));
  const setAside = (reason: string): void => markDiverged(dataDir, reason);
  return { tailMarker, log, snapshots, files, retainedLog, markStarted, setAside, ...(journal === null ? {} : { journal }) };
}

/** Resolves to the file or store that `open` passes to its callback. `name` is for the error message. */
function opened<Opened>(name: string, open: (done: (error: Error | null, result: Opened | null) => void) => void): Promise<Opened> {
  return new Promise((resolve, reject) => {
    open((error, result) => (result === null ? reject(error ?? new Error(`failed to open the ${name}`)) : resolve(result)));
  });
}

/**
 * Opens a store. A corrupted store is renamed (never deleted) and replaced with an empty store. The tail marker (a separate file that
 * records the end of the log) prevents the empty log from being mistaken for a new data directory (see packages/storage).
 * Corruption found at run time terminates the process and leaves an `.is-corrupt` file for the next startup. If corruption crashes RocksDB,
 * only the `OPENING` marker file is left behind. Killing the process during startup leaves the same file, so a child process reads the
 * store to tell a crash from a kill.
 */
async function openOrQuarantine(
  dataDir: string,
  use: StoreUse,
  marker: OpeningMarker,
  files: ExpectedFiles,
  { onFailure, onSetAside, alwaysProbe = false }: OpenOptions & { readonly onFailure: (error: Error) => void },
  wrap: (first: RocksDbStore, directory: string, onError: (error: Error) => void) => Promise<KeyValueStore>,
): Promise<KeyValueStore> {
  const directory = join(dataDir, use);
  const mark = `${directory}.is-corrupt`;
  const onError = (error: Error): void => {
    if (isCorruption(error)) writeFileSync(mark, `${error.message}\n`);
    onFailure(error);
  };
  const open = async (): Promise<KeyValueStore> => {
    // RocksDB would let every user read its directory, and the data directory may have been created with the default mode.
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const first = await opened<RocksDbStore>('store', (done) => openRocksDb(directory, use, onError, done));
    first.onClose = () => marker.clear();
    files.addOpenFile(join(directory, 'LOCK'));
    files.addDatabase(directory, (name) => first.usesTable(name));
    return wrap(first, directory, onError);
  };
  const setAside = (reason: string): void => {
    if (!existsSync(directory)) return;
    const movedTo = nextQuarantineDirectory(dataDir, use);
    renameSync(directory, movedTo);
    onSetAside?.({ store: use, movedTo, reason });
  };
  if (existsSync(mark)) setAside(readFileSync(mark, 'utf8').trim());
  if ((alwaysProbe || marker.wasLeftBehind) && existsSync(directory)) {
    const crash = await probeForCrash(directory, use);
    if (crash !== null) setAside(crash);
  }
  try {
    return await open();
  } catch (error) {
    if (!isCorruption(error)) throw error;
    setAside(error.message);
    return await open();
  } finally {
    rmSync(mark, { force: true });
  }
}

/**
 * Returns the name of the directory to which a corrupted store is moved. The name is unused even if an operator has deleted some of the
 * earlier quarantine directories.
 */
function nextQuarantineDirectory(dataDir: string, use: StoreUse): string {
  const pattern = new RegExp(`^${use}\\.corrupt-(\\d+)$`);
  const numbers = readdirSync(dataDir).map((name) => Number(pattern.exec(name)?.[1] ?? 0));
  return join(dataDir, `${use}.corrupt-${Math.max(0, ...numbers) + 1}`);
}

function openLog(
  database: RocksDbStore,
  directory: string,
  bytesMax: number,
  retained: RetainedLog,
  files: ExpectedFiles,
  onFailure: (error: Error) => void,
): Promise<KeyValueStore> {
  const writeBufferBytes = logWriteBufferBytes(directory);
  const first = new RetainedSegment(database, directory, writeBufferBytes, retained);
  // Limit a log segment to half of its RocksDB write buffer, so that the segment is closed before the buffer fills and has to be flushed.
  const segmentBytes = Math.ceil(Math.min(SEGMENT_BYTES_MAX, bytesMax, writeBufferBytes / 2));
  const segments = openSegmentDirectory(directory, 2 * segmentBytes, retained, files, onFailure);
  return new Promise((resolve, reject) => {
    SegmentedStore.open(first, segments, { segmentBytes, level: Feature.logSegments, onFailure }, (error, store) =>
      store === null ? first.close(() => reject(error ?? new Error('failed to open the log store'))) : resolve(store),
    );
  });
}
