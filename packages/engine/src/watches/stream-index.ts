import { WatchTable, type Tree } from '@grove/tree';
import { END_OF_ZXID } from '@grove/wire';
import { isInMemory } from './disk-replay';
import { levelOf } from './subtree-mirror';
import { watchOf } from './watch-call';
import type { WatchStream } from './watch-stream';

/**
 * Limits the unexamined matches of one stream, and of all streams that have some. A stream with more leaves the index until it has caught
 * up, which bounds both the memory of slow readers and the work of matching.
 */
const MATCHES_MAX = { perStream: 1_000, total: 100_000 };
/** Streams that watch deeper than this share a table with those that have no limit, which bounds the number of tables. */
const LEVELS_MAX = 16;

/** Finds the Watch streams that a change concerns, in a `WatchTable` like that of the sessions. It holds only streams that have caught up. */
export class StreamIndex {
  /** The first history position that has not been matched, and the zxid up to which all changes have been. */
  position = 0;
  zxid = 0;
  readonly ordinal = END_OF_ZXID;
  /** One table for each deepest level that streams watch, so that a change visits no stream whose `maxDepth` excludes it. */
  private readonly tables = new Map<number, WatchTable<WatchStream>>();

  /** `wake` is called for a stream that has new work, and returns the number of streams that have work. */
  constructor(private readonly wake: (stream: WatchStream) => number) {}

  add(stream: WatchStream): void {
    const watch = watchOf(stream.call);
    this.tableOf(stream).add(watch.recursive ? 'persistentRecursive' : 'persistent', watch.path, stream, watch);
    stream.matches = [];
  }

  /** From now on, the stream examines every change. */
  remove(stream: WatchStream): void {
    stream.skip();
    stream.matches = null;
    this.tableOf(stream).removeWatcher(stream);
  }

  private tableOf({ mirror }: WatchStream): WatchTable<WatchStream> {
    const level = mirror !== null && mirror.levelMax <= LEVELS_MAX ? mirror.levelMax : Infinity;
    return this.tables.getOrInsertComputed(level, () => new WatchTable<WatchStream>());
  }

  /** Matches the changes since the last call. */
  update({ history, appliedZxid }: Tree): void {
    // Changes were dropped before they were matched, so each stream must find out what it has missed.
    if (!isInMemory(history, this) || this.position < history.oldestPosition) {
      for (const stream of [...this.tables.values()].flatMap((table) => [...table.allWatchers()])) {
        this.remove(stream);
        this.wake(stream);
      }
    }
    const tables = [...this.tables].filter(([, table]) => table.size > 0);
    for (let at = this.position; at < history.nextPosition && tables.length > 0; at += 1) {
      const change = history.at(at);
      const onMatch = (stream: WatchStream): void => {
        if (!(stream.mirror?.covers(change.path) ?? change.kind !== 'aclChanged')) return;
        stream.skip();
        if ((stream.matches?.push(at) ?? 0) > Math.min(MATCHES_MAX.perStream, MATCHES_MAX.total / this.wake(stream))) this.remove(stream);
      };
      for (const [level, table] of tables) {
        if (level !== Infinity && levelOf(change.path) > level) continue;
        if (change.kind === 'aclChanged') for (const stream of table.watchersOf(change.path)) onMatch(stream);
        else table.onChange(change, onMatch);
      }
    }
    this.position = history.nextPosition;
    this.zxid = appliedZxid;
  }
}
