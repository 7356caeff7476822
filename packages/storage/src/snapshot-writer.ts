import type { SnapshotMeta } from '@grove/raft';
import type { KeyValueStore } from './ports';
import { ChunkSealer, encodeSnapshotInfo, type SnapshotInfo } from './snapshot-codec';
import { chunkKey, garbageKey, metaKey, type SnapshotName } from './snapshot-keys';
import { provenanceOp, UNCONFIRMED, type Provenance } from './snapshot-provenance';

/**
 * Target chunk size, in bytes. The chunk buffer has `LAST_PIECE_BYTES` of extra space, so that the last data added to a chunk can exceed
 * the target without a reallocation.
 */
const CHUNK_BYTES = 256 * 1024;
const LAST_PIECE_BYTES = 128 * 1024;

/**
 * Writes a local snapshot chunk by chunk. Only the final metadata write is synced. Because the store uses a write-ahead log, that sync also
 * makes all earlier chunks durable.
 */
export class SnapshotWriter {
  private chunks = 0;
  private bytes = 0;
  private state: 'writing' | 'ended' = 'writing';
  /** The chunk encoder. It is reused for all chunks, because allocating a buffer per chunk costs more than filling it. */
  private readonly sealer: ChunkSealer;
  private isBegun = false;

  constructor(
    private readonly kv: KeyValueStore,
    private readonly name: SnapshotName,
    private readonly meta: SnapshotMeta,
    private readonly digest: string,
    private readonly finished: (info: SnapshotInfo, provenance: Provenance, done: (error: Error | null) => void) => void,
    private readonly aborted: (name: SnapshotName, done: (error: Error | null) => void) => void,
  ) {
    this.sealer = new ChunkSealer(name.lastIndex, digest, CHUNK_BYTES + LAST_PIECE_BYTES);
  }

  /** True if data has been added since the last `write`. */
  get isChunkBegun(): boolean {
    return this.isBegun;
  }

  /** True if the current chunk has reached the target size. */
  get isChunkFull(): boolean {
    return this.isBegun && this.sealer.payloadBytes >= CHUNK_BYTES;
  }

  /**
   * Appends complete records to the current chunk, which can be built over many event loop iterations. Must not be called while a `write`
   * is in flight.
   */
  add(piece: Uint8Array): void {
    if (this.state === 'ended') throw new Error('the snapshot is already finished or aborted');
    if (!this.isBegun) this.sealer.begin(this.chunks);
    this.isBegun = true;
    this.sealer.append(piece);
  }

  /** Writes the data added so far as one chunk. */
  write(done: (error: Error | null) => void): void {
    if (this.state === 'ended') throw new Error('the snapshot is already finished or aborted');
    if (!this.isBegun) throw new Error('cannot write an empty snapshot chunk');
    this.isBegun = false;
    const stored = this.sealer.seal();
    const put = { type: 'put', key: chunkKey(this.name, this.chunks), value: stored } as const;
    // Write a garbage marker with the first chunk, so that the chunks are deleted if a crash occurs before the snapshot's metadata is
    // written.
    const first = { type: 'put', key: garbageKey(this.name), value: new Uint8Array(0) } as const;
    this.kv.batch(this.chunks === 0 ? [first, put] : [put], false, done);
    this.chunks += 1;
    this.bytes += stored.length;
  }

  /** Commits the snapshot. `done` runs once it is durable; older snapshots are pruned afterwards. */
  finish(done: (error: Error | null, info: SnapshotInfo | null) => void, provenance = UNCONFIRMED): void {
    if (this.state === 'ended') throw new Error('the snapshot is already finished or aborted');
    if (this.chunks === 0) throw new Error('cannot finish a snapshot that has no chunks');
    this.state = 'ended';
    const info: SnapshotInfo = { meta: this.meta, digest: this.digest, chunks: this.chunks, bytes: this.bytes };
    const ops = [
      { type: 'put', key: metaKey(this.name), value: encodeSnapshotInfo(info) } as const,
      provenanceOp(this.name, provenance, this.digest),
      { type: 'delete', key: garbageKey(this.name) } as const,
    ];
    this.kv.batch(ops, true, (error) => {
      if (error !== null) done(error, null);
      else this.finished(info, provenance, (finishError) => done(finishError, finishError === null ? info : null));
    });
  }

  /** Abandons the snapshot and deletes its chunks. Must not be called after `finish`. */
  abort(done: (error: Error | null) => void): void {
    if (this.state === 'ended') throw new Error('the snapshot is already finished or aborted');
    this.state = 'ended';
    this.aborted(this.name, done);
  }
}
