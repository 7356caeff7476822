import type { ClusterConfig, LogPosition, SnapshotMeta } from '@grove/raft';
import {
  CONFIRMED,
  SnapshotStore,
  UNCONFIRMED,
  openChunk,
  type Attempted,
  type KeyValueStore,
  type Provenance,
  type SnapshotInfo,
} from '@grove/storage';
import { SnapshotLoader, UnsupportedSnapshotFormatError, checkSnapshotFormat, type Tree, type TreeOptions } from '@grove/tree';
import type { StateDigest } from './state-digest';
import type { Clock, Host } from '../ports';

export interface LoadedSnapshot {
  readonly meta: SnapshotMeta;
  readonly chunks: number;
  readonly tree: Tree;
}

/** The reason why a snapshot cannot be loaded. An `otherFormat` snapshot is intact, and another version of Grove can read it. */
export interface SnapshotDefect {
  readonly kind: 'corrupted' | 'otherFormat';
  readonly reason: string;
}

/** Decides when a snapshot that is being taken may be completed. */
export interface SnapshotApproval {
  onBegun(state: StateDigest): void;
  /** Called after all chunks are written. The snapshot does not exist until `complete` is called. */
  onWritten(complete: (provenance: Provenance) => void): void;
  onEnded(): void;
}

const APPROVE_AT_ONCE: SnapshotApproval = {
  onBegun: () => undefined,
  onWritten: (complete) => complete(UNCONFIRMED),
  onEnded: () => undefined,
};

type Done = (error: Error | null) => void;

function corrupted(reason: string): SnapshotDefect {
  return { kind: 'corrupted', reason };
}

/**
 * Amount of snapshot data that is built per tick. Building and verifying it takes about 0.5 ms. Building a whole chunk at once would lengthen
 * ticks, and the operating system preempts long ticks when all cores are busy (see services/replica/DESIGN.md). Larger slices would also
 * need a fresh allocation from the operating system each time.
 */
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
  /** The last snapshot that was deleted in order to be written again. */
  private rewriting: (StateDigest & { readonly provenance: Provenance }) | null = null;
  /** Callbacks to run when the snapshot in progress completes, is aborted or fails. */
  private readonly onTaken: (() => void)[] = [];
  /** Delays the completion of a snapshot, after which a restart no longer replays the entries before it. */
  beforeCompletion = (proceed: () => void): void => {
    proceed();
  };
  approval = APPROVE_AT_ONCE;
  /** Called if the state fails verification while a snapshot is written. The snapshot is aborted. */
  onCorrupted = (cause: unknown): void => {
    this.host.fatal('the state is corrupted in memory', cause instanceof Error ? cause : null);
  };
  /** Aborts the snapshot in progress. */
  private cancelTaking = (): void => undefined;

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
    this.cancel();
  }

  /** Aborts the snapshot in progress, unless it is already being completed. */
  cancel(): void {
    this.cancelTaking();
  }

  /** True after `stop` was called, when no more snapshots are taken. */
  get isStopped(): boolean {
    return this.stopped;
  }

  /** The newest complete snapshot on disk, or null. */
  get newest(): SnapshotInfo | null {
    return this.opened().newest;
  }

  /** Returns the snapshot that is most likely to predate a divergence: the newest confirmed one, or else the oldest that the log follows. */
  soundestFrom(logStartIndex: number): SnapshotInfo | null {
    const usable = this.opened()
      .list()
      .filter(({ meta }) => meta.index >= logStartIndex);
    const confirmed = usable.find(({ meta }) => this.provenanceOf(meta.index).status === 'confirmed');
    return confirmed ?? (logStartIndex === 0 ? undefined : usable.at(-1)) ?? null;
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
      else this.discardEach(this.indexesAfter(-1), done);
    });
  }

  /** Deletes the snapshots before `zxid`, and removes their data from the store's files. */
  eraseBefore(zxid: number, done: Attempted): void {
    this.opened().eraseBefore(zxid, done);
  }

  provenanceOf(lastIndex: number): Provenance {
    return this.opened().provenanceOf(lastIndex);
  }

  /** Records that a majority has confirmed a stored snapshot. */
  confirm(lastIndex: number, done: () => void): void {
    this.opened().setProvenance(lastIndex, CONFIRMED, (error) => {
      if (this.stopped) return;
      if (error !== null) this.host.fatal('the snapshot store failed', error);
      else done();
    });
  }

  /**
   * Marks the unconfirmed snapshots after `zxid` as outvoted, once the one in progress has ended. Confirmed ones become unconfirmed, so a
   * replica that diverges again from the same snapshot stops using it.
   */
  distrustAfter(zxid: number, done: Done): void {
    if (this.taking) {
      this.onTaken.push(() => this.distrustAfter(zxid, done));
      return;
    }
    const distrust = (index: number, next: Done): void => {
      const { status, source } = this.provenanceOf(index);
      this.opened().setProvenance(index, { status: status === 'confirmed' ? 'unconfirmed' : 'outvoted', source }, next);
    };
    inSequence(this.indexesAfter(zxid), distrust, done);
  }

  /** Deletes the outvoted snapshots. By the time of the next start, the host has set them aside. */
  discardOutvoted(done: Done): void {
    this.discardEach(
      this.indexesAfter(-1).filter((index) => this.provenanceOf(index).status === 'outvoted'),
      done,
    );
  }

  private indexesAfter(zxid: number): number[] {
    return this.opened()
      .list()
      .flatMap(({ meta }) => (meta.index > zxid ? [meta.index] : []));
  }

  private discardEach(indexes: readonly number[], done: Done): void {
    inSequence(indexes, (index, next) => this.discard(index, next), done);
  }

  /**
   * Writes a snapshot of the current state, which must correspond to `position`. Passes the stored snapshot to `done`, or null if it was
   * aborted.
   */
  take(tree: Tree, position: LogPosition, config: ClusterConfig, done: (error: Error | null, stored: SnapshotInfo | null) => void): void {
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
    let durationMs = 0;
    let isCancelled = false;
    const end = (error: Error | null, stored: SnapshotInfo | null): void => {
      this.taking = false;
      this.cancelTaking = (): void => undefined;
      this.approval.onEnded();
      cursor.release();
      if (stored !== null) this.host.observe.snapshot(durationMs, bytes);
      // While shutting down, pass null instead of the snapshot, so that the log is not compacted to it.
      done(error, this.stopped ? null : stored);
      for (const next of this.onTaken.splice(0)) next();
    };
    if (writer === null) {
      // A snapshot at this index was already received from the leader.
      end(null, null);
      return;
    }
    const abort = (): void => {
      this.cancelTaking = (): void => undefined;
      this.approval.onEnded();
      writer.abort(() => {
        end(null, null);
      });
    };
    const write = (): void => {
      writer.write((error) => {
        if (error !== null) end(error, null);
        else if (isCancelled) abort();
        else this.clock.defer(next);
      });
    };
    const finish = (): void => {
      if (isCancelled) {
        abort();
        return;
      }
      durationMs = this.clock.nowMs() - startMs;
      this.cancelTaking = abort;
      const complete = (provenance: Provenance): void => {
        this.cancelTaking = (): void => undefined;
        writer.finish(end, provenance);
      };
      // A restart may need the deleted snapshot, so an identical one does not wait for a second approval.
      const { rewriting } = this;
      if (rewriting?.zxid === position.index && rewriting.digest === cursor.digest) complete(rewriting.provenance);
      else this.approval.onWritten(complete);
    };
    /** Adds a slice to the current chunk. Returns true at the end of the state. */
    const addSlice = (): boolean => {
      try {
        const slice = cursor.next(SLICE_BYTES);
        if (slice === null) return true;
        bytes += slice.length;
        writer.add(slice);
      } catch (cause) {
        isCancelled = true;
        this.onCorrupted(cause);
      }
      return false;
    };
    const next = (): void => {
      const isAtEnd = !isCancelled && addSlice();
      if (isCancelled) abort();
      else if (isAtEnd ? writer.isChunkBegun : writer.isChunkFull) write();
      else if (isAtEnd) this.beforeCompletion(finish);
      // Write a little per tick so that other work is not delayed.
      else this.clock.defer(next);
    };
    this.cancelTaking = (): void => {
      isCancelled = true;
    };
    this.approval.onBegun({ zxid: position.index, digest: cursor.digest });
    next();
  }

  /**
   * Loads the newest complete snapshot that has a valid checksum, and passes null to `done` if there is none. If a snapshot in another
   * format is found first, loading fails with an error. That snapshot is not deleted, because it is newer than the remaining snapshots and
   * may be the only copy of the data.
   */
  loadNewest(options: TreeOptions, done: (error: Error | null, loaded: LoadedSnapshot | null) => void): void {
    const candidates = this.opened()
      .list()
      .toSorted((a, b) => b.meta.index - a.meta.index);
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
      let tree: Tree;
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
   * Returns false for the first chunk of a snapshot in another format. If that snapshot were stored completely, a crash before loading it
   * would leave a replica that cannot start.
   */
  canRead(meta: SnapshotMeta, firstChunk: Uint8Array): boolean {
    const opened = openChunk(firstChunk, meta.index, 0);
    const other = opened.ok ? checkSnapshotFormat(opened.payload) : null;
    if (other !== null && (this.refused?.index !== meta.index || this.refused.chain !== meta.chain)) {
      this.refused = meta;
      this.host.log(
        'error',
        `rejected the leader's snapshot at index ${meta.index}: ${other.message}. All replicas must use the same snapshot format; run the leader's version on this replica`,
      );
    }
    return other === null;
  }

  storeChunk(meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array, done: (error: Error | null, ok: boolean) => void): void {
    this.opened().storeChunk(meta, chunk, chunks, data, done);
  }

  /** Finalizes a transfer after all of its chunks are stored. */
  finishReceive(lastIndex: number, provenance: Provenance, done: (error: Error | null, stored: SnapshotInfo | null) => void): void {
    this.opened().finishReceive(lastIndex, done, provenance);
  }

  /**
   * Reads all chunks of a snapshot. The fault of a bad read may be in a cache, so the snapshot is deleted only to make way for an identical
   * one, which `tree` must be able to provide.
   */
  discardIfCorrupted(lastIndex: number, tree: Tree, done: (error: Error | null, isKept: boolean) => void): void {
    const store = this.opened();
    const info = store.list().find(({ meta }) => meta.index === lastIndex);
    store.verify(lastIndex, (error, isIntact) => {
      if (error !== null || isIntact || this.stopped || info === undefined || !store.list().includes(info)) {
        done(error, isIntact);
        return;
      }
      if (tree.appliedZxid !== lastIndex || tree.digest() !== info.digest) {
        if (tree.appliedZxid === lastIndex) this.onCorrupted(`the digest differs from that of the snapshot at zxid ${lastIndex}`);
        done(null, true);
        return;
      }
      this.rewriting = { zxid: lastIndex, digest: info.digest, provenance: this.provenanceOf(lastIndex) };
      this.host.log('error', `the snapshot at index ${lastIndex} is corrupted; deleting it`);
      store.discard(lastIndex, (discardError) => done(discardError, false));
    });
  }

  /** Deletes a snapshot that failed verification. */
  discard(lastIndex: number, done: (error: Error | null) => void): void {
    this.opened().discard(lastIndex, done);
  }
}

/** Runs an asynchronous step for each snapshot index in turn, until one fails. */
function inSequence([first, ...remaining]: readonly number[], step: (index: number, next: Done) => void, done: Done): void {
  if (first === undefined) done(null);
  else step(first, (error) => (error === null ? inSequence(remaining, step, done) : done(error)));
}
