import { readdirSync, readFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { runEvery } from './poll-timer';

/** On Linux, this directory has a subdirectory for each thread of the process. The `comm` file in each holds the thread's name. */
const TASKS = '/proc/self/task';

/** Name prefix of RocksDB's flush and compaction threads. They are started on demand, sometimes by another RocksDB thread. */
const BACKGROUND = 'rocksdb:';

/**
 * Nice value of flush threads, which gives them about a third of a normal CPU share under contention. Flushes are not urgent, but must keep
 * up with writes.
 */
const NICE = 5;

/**
 * Name prefix of compaction threads. They do most of RocksDB's background work and are the least urgent, so they get about a tenth of a
 * normal CPU share.
 */
const COMPACTION = 'rocksdb:low';
const COMPACTION_NICE = 10;

/**
 * Lowers the priority of RocksDB's threads, which could otherwise delay the event loop by up to 40 ms if all cores are busy (DESIGN.md,
 * "Thread priorities"). Has an effect only on Linux.
 */
export class BackgroundThreads {
  private known = new Set<string>();

  /** Checks for new threads immediately, and then periodically. */
  watch(): void {
    this.poll();
    runEvery(1_000, () => this.poll(), 5_000);
  }

  poll(): void {
    const liveThreads = new Set<string>();
    for (const task of this.tasks()) {
      liveThreads.add(task);
      if (!this.known.has(task)) lowerPriority(task);
    }
    this.known = liveThreads;
  }

  private tasks(): readonly string[] {
    try {
      return readdirSync(TASKS);
    } catch {
      // The thread directory in /proc does not exist on platforms other than Linux.
      return [];
    }
  }
}

function lowerPriority(task: string): void {
  try {
    const name = readFileSync(`${TASKS}/${task}/comm`, 'utf8');
    if (!name.startsWith(BACKGROUND)) return;
    const nice = name.startsWith(COMPACTION) ? COMPACTION_NICE : NICE;
    if (getPriority(Number(task)) < nice) setPriority(Number(task), nice);
  } catch {
    // Ignore the error: the thread has exited, or the process is not permitted to change its priority.
  }
}
