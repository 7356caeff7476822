import type { ClusterConfig, LogPosition, SnapshotMeta } from '@grove/raft';
import { SnapshotStore, openChunk } from '@grove/storage';
import type { Attempted, KeyValueStore, SnapshotInfo } from '@grove/storage';
import { UnsupportedSnapshotFormatError, SnapshotLoader, checkSnapshotFormat } from '@grove/tree';
import type { TreeApi, TreeOptions } from '@grove/tree';
import type { Clock, Host } from '../ports';

export interface LoadedSnapshot {
  readonly meta: SnapshotMeta;
  readonly chunks: number;
  readonly tree: TreeApi;
}

/** The reason why a snapshot cannot be loaded. An `otherFormat` snapshot is intact, and another version of Grove can read it. */
export interface SnapshotDefect {
  readonly kind: 'corrupted' | 'otherFormat';
  readonly reason: string;
}

function corrupted(reason: string): SnapshotDefect {
  return { kind: 'corrupted', reason };
}

/**
 * Delay before rejecting a snapshot from the leader. The leader resends a rejected snapshot immediately, so an immediate rejection would
 * cause a busy loop.
 */
const REFUSAL_DELAY_MS = 1000;

/**
 * Amount of snapshot data that is built per tick. Building this amount takes about 0.5 ms. Building a whole chunk at once would lengthen
 * ticks, and the operating system preempts long ticks when all cores are busy (see services/replica/DESIGN.md). Larger slices would also
 * need a fresh allocation from the operating system each time.
 */
const SLICES_PER_TURN = 2;
const SLICE_BYTES = 64 * 1024;

/** Loading a snapshot yields to the event loop after this long. The clock is checked after every `LOADED_BYTES` bytes. */
const LOADING_MS = 2;
const LOADED_BYTES = 32 * 1024;

/** Chunks to read ahead, so that disk reads overlap with decoding. */
const CHUNKS_AHEAD = 3;

/**
 * Writes, retains and loads snapshots of the replicated state. A snapshot is a consistent point-in-time image, written in chunks over many
 * ticks while writes continue.
 */
export class Snapshots {
  private store: SnapshotStore | null = null;
  private taking = false;
  private stopped = false;
  /** The last snapshot from the leader that was rejected because of its format. It is remembered so that the error is logged only once. */
  private refused: SnapshotMeta | null = null;
  /** Callbacks to run when the snapshot in progress completes, is aborted or fails. */
  private readonly onTaken: (() => void)[] = [];
  /** Delays the completion of a snapshot, after which a restart no longer replays the entries before it. */
  beforeCompletion = (proceed: () => void): void => {
    proceed();
  };

  constructor(
    private readonly kv: KeyValueStore,
    private readonly kept: number,
    private readonly clock: Clock,
    private readonly host: Host,
  ) {}

  open(done: (error: Error | null) => void): void {
    SnapshotStore.open(
      this.kv,
      {
        kept: this.kept,
        onError: (error) => {
          // Ignore errors after a graceful shutdown, which may close the store during a deletion. The next start finishes the deletion.
          if (!this.stopped) this.host.fatal('the snapshot store failed', error);
        },
      },
      (error, store) => {
        this.store = store;
        done(error);
      },
    );
  }

  private opened(): SnapshotStore {
    if (this.store === null) throw new Error('the snapshot store is not open');
    return this.store;
  }

  get isTaking(): boolean {
    return this.taking;
  }

  stop(): void {
    this.stopped = true;
  }

  /** True after `stop` was called, when no more snapshots are taken. */
  get isStopped(): boolean {
    return this.stopped;
  }

  /** The newest complete snapshot on disk, or null. */
  get newest(): SnapshotInfo | null {
    return this.opened().newest;
  }

  /** Sets the number of snapshots to retain. */
  keep(count: number): void {
    this.opened().keep(count);
  }

  /** Protects a snapshot from deletion. Returns a function that releases it. */
  pin(lastIndex: number): () => void {
    return this.opened().pin(lastIndex);
  }

  /** Opens the store and deletes all snapshots, for example when the data directory is reinitialized with a new ID. */
  discardAll(done: (error: Error | null) => void): void {
    this.open((error) => {
      if (error !== null) done(error);
      else this.discardAfter(-1, done);
    });
  }

  /** Deletes the snapshots before `zxid`, and removes their data from the store's files. */
  eraseBefore(zxid: number, done: Attempted): void {
    this.opened().eraseBefore(zxid, done);
  }

  /** Deletes all snapshots after `zxid`, including one that is being written. */
  discardAfter(zxid: number, done: (error: Error | null) => void): void {
    if (this.taking) {
      this.onTaken.push(() => {
        this.discardAfter(zxid, done);
      });
      return;
    }
    const names = this.opened()
      .list()
      .map((info) => info.meta.index)
      .filter((index) => index > zxid);
    const next = (): void => {
      const name = names.shift();
      if (name === undefined) {
        done(null);
        return;
      }
      this.opened().discard(name, (error) => {
        if (error !== null) done(error);
        else next();
      });
    };
    next();
  }

  /**
   * Writes a snapshot of the current state, which must correspond to `position`. Passes the stored snapshot to `done`, or null if it was
   * aborted.
   */
  take(
    tree: TreeApi,
    position: LogPosition,
    config: ClusterConfig,
    done: (error: Error | null, stored: SnapshotInfo | null) => void,
  ): void {
    if (this.stopped) {
      done(null, null);
      return;
    }
    const store = this.opened();
    const startMs = this.clock.nowMs();
    this.taking = true;
    const meta: SnapshotMeta = { ...position, config };
    const cursor = tree.beginSnapshot();
    const writer = store.begin(meta, cursor.digest);
    let bytes = 0;
    const end = (error: Error | null, stored: SnapshotInfo | null): void => {
      this.taking = false;
      cursor.release();
      if (stored !== null) this.host.observe.snapshot(this.clock.nowMs() - startMs, bytes);
      // While shutting down, pass null instead of the snapshot, because it may be about to be deleted.
      done(error, this.stopped ? null : stored);
      for (const next of this.onTaken.splice(0)) next();
    };
    if (writer === null) {
      // A snapshot at this index was already received from the leader.
      end(null, null);
      return;
    }
    const abort = (): void => {
      writer.abort(() => {
        end(null, null);
      });
    };
    const write = (): void => {
      writer.write((error) => {
        if (error !== null) end(error, null);
        else if (this.stopped) abort();
        else this.clock.defer(next);
      });
    };
    const finish = (): void => {
      if (this.stopped) abort();
      else writer.finish(end);
    };
    const next = (): void => {
      if (this.stopped) {
        abort();
        return;
      }
      let isAtEnd = false;
      for (let slices = 0; slices < SLICES_PER_TURN && !isAtEnd && !writer.isChunkFull; slices += 1) {
        const slice = cursor.next(SLICE_BYTES);
        isAtEnd = slice === null;
        if (slice === null) break;
        bytes += slice.length;
        writer.add(slice);
      }
      if (isAtEnd ? writer.isChunkBegun : writer.isChunkFull) write();
      else if (isAtEnd) this.beforeCompletion(finish);
      // Write a little per tick so that other work is not delayed.
      else this.clock.defer(next);
    };
    next();
  }

  /**
   * Loads the newest complete snapshot that has a valid checksum, and passes null to `done` if there is none. If a snapshot in another
   * format is found first, loading fails with an error. That snapshot is not deleted, because it is newer than the remaining snapshots and
   * may be the only copy of the data.
   */
  loadNewest(options: TreeOptions, done: (error: Error | null, loaded: LoadedSnapshot | null) => void): void {
    const candidates = [...this.opened().list()].sort((a, b) => b.meta.index - a.meta.index);
    const tryNext = (): void => {
      const candidate = candidates.shift();
      if (candidate === undefined) {
        done(null, null);
        return;
      }
      this.load(candidate, options, (error, loaded, defect) => {
        if (error !== null || loaded !== null) {
          done(error, loaded);
          return;
        }
        if (defect?.kind === 'otherFormat') {
          done(
            new Error(
              `the snapshot at zxid ${candidate.meta.index} cannot be read: ${defect.reason}. It was left unchanged. Start the version of Grove that wrote it; ` +
                'to migrate the data, export it with that version (grove export) and import it into an empty cluster of this version (grove import)',
            ),
            null,
          );
          return;
        }
        const reason = defect?.reason ?? 'unknown';
        this.host.log('error', `the snapshot at index ${candidate.meta.index} is corrupted (${reason}); trying an older one`);
        this.opened().discard(candidate.meta.index, (removeError) => {
          if (removeError !== null) done(removeError, null);
          else tryNext();
        });
      });
    };
    tryNext();
  }

  /** Loads a snapshot incrementally while reading ahead. If it cannot be loaded, `defect` gives the reason. */
  load(
    stored: SnapshotInfo,
    options: TreeOptions,
    done: (error: Error | null, loaded: LoadedSnapshot | null, defect: SnapshotDefect | null) => void,
  ): void {
    const store = this.opened();
    const loader = new SnapshotLoader(options);
    const arrived = new Map<number, Uint8Array | null>();
    let requested = 0;
    let added = 0;
    let inTurn = false;
    let ended = false;
    const end = (error: Error | null, loaded: LoadedSnapshot | null, defect: SnapshotDefect | null): void => {
      ended = true;
      done(error, loaded, defect);
    };
    const read = (): void => {
      while (requested < stored.chunks && requested <= added + CHUNKS_AHEAD) {
        const chunk = requested++;
        store.readChunk(stored.meta.index, chunk, (error, raw) => {
          if (ended) return;
          arrived.set(chunk, raw);
          if (error !== null) end(error, null, null);
          else if (!inTurn) add();
        });
      }
    };
    const add = (): void => {
      const raw = arrived.get(added);
      if (raw === undefined) return;
      arrived.delete(added);
      const opened = raw === null ? null : openChunk(raw, stored.meta.index, added);
      if (opened === null || !opened.ok || opened.digest !== stored.digest) {
        const reason =
          opened === null ? `chunk ${added} is missing` : opened.ok ? `chunk ${added} belongs to a different snapshot` : opened.reason;
        end(null, null, corrupted(reason));
        return;
      }
      addParts(opened.payload, 0);
    };
    const addParts = (payload: Uint8Array, start: number): void => {
      const beganMs = this.clock.nowMs();
      let next = start;
      try {
        do next = loader.addPart(payload, next, LOADED_BYTES);
        while (next < payload.length && this.clock.nowMs() - beganMs < LOADING_MS);
      } catch (cause) {
        end(
          null,
          null,
          cause instanceof UnsupportedSnapshotFormatError ? { kind: 'otherFormat', reason: cause.message } : corrupted(String(cause)),
        );
        return;
      }
      const isChunkDone = next >= payload.length;
      if (isChunkDone) added += 1;
      if (added === stored.chunks) {
        finish();
        return;
      }
      read();
      inTurn = true;
      this.clock.defer(() => {
        inTurn = false;
        if (ended) return;
        if (isChunkDone) add();
        else addParts(payload, next);
      });
    };
    const finish = (): void => {
      if (!loader.settle()) {
        this.clock.defer(finish);
        return;
      }
      let tree: TreeApi;
      try {
        tree = loader.finish(stored.meta.index, stored.digest);
      } catch (cause) {
        end(null, null, corrupted(String(cause)));
        return;
      }
      end(null, { meta: stored.meta, chunks: stored.chunks, tree }, null);
    };
    if (stored.chunks === 0) finish();
    else read();
  }

  readChunk(lastIndex: number, chunk: number, done: (error: Error | null, data: Uint8Array | null) => void): void {
    this.opened().readChunk(lastIndex, chunk, done);
  }

  /**
   * Stores a chunk from the leader. A snapshot in another format is rejected at its first chunk: if it were stored completely, a crash
   * before loading it would leave a replica that cannot start.
   */
  storeChunk(meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array, done: (error: Error | null, ok: boolean) => void): void {
    const opened = chunk === 0 ? openChunk(data, meta.index, 0) : null;
    const other = opened?.ok === true ? checkSnapshotFormat(opened.payload) : null;
    if (other === null) {
      this.opened().storeChunk(meta, chunk, chunks, data, done);
      return;
    }
    if (this.refused?.index !== meta.index || this.refused.chain !== meta.chain) {
      this.refused = meta;
      this.host.log(
        'error',
        `rejected the leader's snapshot at index ${meta.index}: ${other.message}. All replicas must use the same snapshot format; run the leader's version on this replica`,
      );
    }
    this.clock.setTimer(REFUSAL_DELAY_MS, () => {
      if (!this.stopped) done(null, false);
    });
  }

  /** Finalizes a transfer after all of its chunks are stored. */
  finishReceive(lastIndex: number, done: (error: Error | null, stored: SnapshotInfo | null) => void): void {
    this.opened().finishReceive(lastIndex, done);
  }

  /** Deletes a snapshot that failed verification. */
  discard(lastIndex: number, done: (error: Error | null) => void): void {
    this.opened().discard(lastIndex, done);
  }
}
