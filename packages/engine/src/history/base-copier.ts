import type { LogPosition } from '@grove/raft';
import { openChunk, sealChunk, type SnapshotInfo } from '@grove/storage';
import { summaryOf, type Tree } from '@grove/tree';
import type { Context } from '../context';
import type { BaseSink, HistoryStore } from '../ports';

/** A state up to this size is encoded at once, which takes a few milliseconds. A larger state is copied from a stored snapshot. */
const SMALL_STATE_BYTES = 1024 * 1024;
const SLICE_BYTES = 64 * 1024;
/** Pause between two chunks of a stored snapshot. With chunks of 256 KiB, it limits a copy to about 30 MiB/s. */
const CHUNK_PAUSE_MS = 8;

/** Supplies the history with base snapshots, one at a time. */
export class BaseCopier {
  /** Releases the resources of the copy in progress. Its identity tells callbacks whether their copy was cancelled. */
  private current: { release: () => void } | null = null;
  /** The index of the last snapshot that could not be read. */
  private unreadableIndex = 0;

  constructor(
    private readonly context: Context,
    private readonly store: HistoryStore,
  ) {}

  get isBusy(): boolean {
    return this.current !== null;
  }

  /** Starts a base at or after `minZxid`. The tree must be at `position`, and the store must have received all of its changes. */
  begin(minZxid: number, tree: Tree, position: LogPosition): void {
    if (this.encodeSmallState(tree, position)) return;
    const { snapshots, snapshotSchedule } = this.context;
    const index = Math.max(minZxid, this.unreadableIndex + 1);
    if (index > position.index) return;
    const copy = { release: (): void => undefined };
    this.current = copy;
    let unpin = (): void => undefined;
    let sink: BaseSink | null = null;
    const stopWaiting = snapshotSchedule.request(index, (stored) => {
      unpin = snapshots.pin(stored.meta.index);
      this.copyChunks(copy, stored, (timeMs) => {
        const { meta, chunks, bytes } = stored;
        sink = this.store.beginBase({ zxid: meta.index, chain: meta.chain, timeMs, chunks, bytes });
        return sink;
      });
    });
    copy.release = (): void => {
      stopWaiting();
      unpin();
      sink?.abort();
    };
  }

  cancel(): void {
    this.current?.release();
    this.current = null;
  }

  /** Returns false if the state is not small. A new cluster gets its first base in this way, before its first write. */
  private encodeSmallState(tree: Tree, { index: zxid, chain }: LogPosition): boolean {
    const { snapshots } = this.context;
    if (snapshots.isTaking || (snapshots.newest?.bytes ?? 0) > SMALL_STATE_BYTES) return false;
    const cursor = tree.beginSnapshot();
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    try {
      for (let slice = cursor.next(SLICE_BYTES); slice !== null; slice = cursor.next(SLICE_BYTES)) {
        bytes += slice.length;
        if (bytes > SMALL_STATE_BYTES) break;
        chunks.push(sealChunk(zxid, chunks.length, cursor.digest, slice));
      }
    } catch {
      // The state is corrupted. The stored snapshot that is taken instead fails in the same way, and reports it.
      return false;
    } finally {
      cursor.release();
    }
    if (bytes > SMALL_STATE_BYTES) return false;
    const sink = this.store.beginBase({ zxid, chain, timeMs: tree.lastTimeMs, chunks: chunks.length, bytes });
    for (const chunk of chunks) sink?.add(chunk);
    return true;
  }

  private copyChunks(copy: object, stored: SnapshotInfo, openSink: (timeMs: number) => BaseSink | null): void {
    const { clock, host, recorder, snapshots } = this.context;
    const { index } = stored.meta;
    const write = (sink: BaseSink | null, chunk: number, sealed: Uint8Array): void => {
      if (this.current !== copy) return;
      if (sink === null || sink.state === 'closed') {
        this.cancel();
        return;
      }
      const isReady = sink.state === 'ready';
      if (isReady) sink.add(sealed);
      if (isReady && chunk + 1 === stored.chunks) this.cancel();
      else clock.setTimer(CHUNK_PAUSE_MS, () => (isReady ? read(sink, chunk + 1) : write(sink, chunk, sealed)));
    };
    const read = (sink: BaseSink | null, chunk: number): void => {
      if (this.current !== copy) return;
      snapshots.readChunk(index, chunk, (error, sealed) => {
        if (this.current !== copy) return;
        const opened = sealed === null ? null : openChunk(sealed, index, chunk);
        if (sealed === null || opened?.ok !== true) {
          const reason = error?.message ?? (opened?.ok === false ? opened.reason : 'the snapshot was deleted');
          host.log('warn', 'failed to copy a snapshot into the history; a later snapshot will be used', { zxid: index, reason });
          this.unreadableIndex = index;
          this.cancel();
        } else if (sink !== null) {
          write(sink, chunk, sealed);
        } else {
          const timeMs = summaryOf(opened.payload)?.timeMs ?? 0;
          recorder?.passOn(() => {
            if (this.current === copy) write(openSink(timeMs), chunk, sealed);
          });
        }
      });
    };
    read(null, 0);
  }
}
