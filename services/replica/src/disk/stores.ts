import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StretchedStore, type JournalFile, type KeyValueStore, type WitnessFile } from '@grove/storage';
import { Feature } from '@grove/tree';
import { ensureNativeBinding } from '../native-binding';
import { JOURNAL_IS_SUPPORTED, JOURNAL_PAGES, openJournalFile, type FileJournal } from './journal-file';
import { isCorruption, logWriteBufferBytes, openRocksDb, type RocksDbStore, type StoreUse } from './rocksdb-store';
import { stretchFolder } from './stretch-folder';
import { openWitnessFile, type FileWitness } from './witness-file';

/** The newest stretch of the log lies in memory; each new one costs some syncs. */
const STRETCH_BYTES_MAX = 16 * 1024 * 1024;
/** A stretch goes when its last block does, so the log between two snapshots is to have several. */
const STRETCHES_PER_SNAPSHOT = 8;

/** The disk of one replica. */
export interface Stores {
  readonly log: KeyValueStore;
  readonly snapshots: KeyValueStore;
  readonly witness: WitnessFile;
  readonly journal?: JournalFile;
}

/**
 * The disk of one replica, below its data folder: `log` and `snapshots`, each a RocksDB, and the files `witness` and,
 * on Linux, `journal`.
 * Rejects where the native binding cannot be loaded or a store cannot be opened.
 *
 * `onFailure`: the disk failed; the process must end.
 */
export async function openStores(dataDir: string, onFailure: (error: Error) => void, snapshotEveryBytes = Infinity): Promise<Stores> {
  const obstacle = ensureNativeBinding();
  if (obstacle !== null) throw new Error(obstacle);
  // The data may hold secrets of the znodes' owners.
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  // All at once, and before this returns: each store reads its own write-ahead log on a thread of its own. Where one fails the process ends, and with it the others.
  const [log, snapshots, witness, journal] = await Promise.all([
    openOrSetAside(dataDir, 'log', onFailure, (folder, onError) => openLog(folder, snapshotEveryBytes / STRETCHES_PER_SNAPSHOT, onError)),
    openOrSetAside(dataDir, 'snapshots', onFailure, (folder, onError) => openOne(folder, 'snapshots', onError)),
    openWitness(dataDir),
    JOURNAL_IS_SUPPORTED ? openJournal(dataDir) : null,
  ]);
  return { witness, log, snapshots, ...(journal === null ? {} : { journal }) };
}

function openWitness(dataDir: string): Promise<FileWitness> {
  return new Promise((resolve, reject) => {
    openWitnessFile(join(dataDir, 'witness'), (error, file) =>
      file === null ? reject(error ?? new Error('no witness file')) : resolve(file),
    );
  });
}

function openJournal(dataDir: string): Promise<FileJournal> {
  return new Promise((resolve, reject) => {
    openJournalFile(join(dataDir, 'journal'), JOURNAL_PAGES, (error, file) =>
      file === null ? reject(error ?? new Error('no journal')) : resolve(file),
    );
  });
}

/**
 * A RocksDB whose own files are corrupt cannot be mended from within. It is set aside, never deleted, and a new one
 * takes its place: with the witness file beside it an empty log is not taken for a new volume (packages/storage).
 * Corruption that a running store meets ends the process; a mark tells the next start about it.
 */
async function openOrSetAside(
  dataDir: string,
  use: StoreUse,
  onFailure: (error: Error) => void,
  open: (folder: string, onError: (error: Error) => void) => Promise<KeyValueStore>,
): Promise<KeyValueStore> {
  const folder = join(dataDir, use);
  const mark = `${folder}.is-corrupt`;
  const onError = (error: Error): void => {
    if (isCorruption(error)) writeFileSync(mark, `${error.message}\n`);
    onFailure(error);
  };
  if (existsSync(mark)) setAside(dataDir, use);
  try {
    return await open(folder, onError);
  } catch (error) {
    if (!isCorruption(error)) throw error;
    setAside(dataDir, use);
    return await open(folder, onError);
  } finally {
    rmSync(mark, { force: true });
  }
}

function setAside(dataDir: string, use: StoreUse): void {
  const folder = join(dataDir, use);
  const earlier = readdirSync(dataDir).filter((name) => name.startsWith(`${use}.corrupt-`)).length;
  if (existsSync(folder)) renameSync(folder, `${folder}.corrupt-${earlier + 1}`);
}

function openOne(folder: string, use: StoreUse, onFailure: (error: Error) => void): Promise<RocksDbStore> {
  return new Promise((resolve, reject) => {
    openRocksDb(folder, use, onFailure, (error, store) => (store === null ? reject(error ?? new Error('no store')) : resolve(store)));
  });
}

async function openLog(folder: string, bytesMax: number, onFailure: (error: Error) => void): Promise<KeyValueStore> {
  const first = await openOne(folder, 'log', onFailure);
  // A stretch ends well before its write buffer is full, so it is never flushed.
  const stretchBytes = Math.ceil(Math.min(STRETCH_BYTES_MAX, bytesMax, logWriteBufferBytes(folder) / 2));
  const stretches = stretchFolder(folder, 2 * stretchBytes, onFailure);
  return new Promise((resolve, reject) => {
    StretchedStore.open(first, stretches, { stretchBytes, level: Feature.logStretches, onFailure }, (error, store) =>
      store === null ? first.close(() => reject(error ?? new Error('no store'))) : resolve(store),
    );
  });
}
