import type { RestoreStep } from '@grove/wire';
import { parentOf } from './restore-plan';
import { stepOf } from './restore-run';
import type { RestoreWriter } from './restore-writer';

const DELETED_AT_A_TIME = 1_000;

/** Collects the znodes that are newer than the restored moment, and deletes them after their children. */
export class NewerZnodes {
  /** The mzxid of each znode to delete. Parents precede their children. */
  private readonly mzxids = new Map<string, number>();
  private readonly kept = new Set<string>();

  add(path: string, mzxid: number): void {
    this.mzxids.set(path, mzxid);
  }

  /** Notes a znode that stays, so that its ancestors stay too. */
  keep(path: string): void {
    for (let parent = parentOf(path); this.mzxids.has(parent) && !this.kept.has(parent); parent = parentOf(parent)) this.kept.add(parent);
  }

  /** Deletes the znodes. With a null writer, only reports them. */
  async *delete(writer: RestoreWriter | null): AsyncGenerator<RestoreStep[]> {
    const waiting = [...this.mzxids];
    while (waiting.length > 0) {
      const batch = waiting.splice(-DELETED_AT_A_TIME).reverse();
      const deleted = batch.filter(([path]) => !this.kept.has(path));
      const problems = await writer?.writeAll(
        deleted.map(([path, expectedMzxid]) => ({ type: 'delete', path, version: null, expectedMzxid })),
      );
      yield [
        ...batch
          .filter(([path]) => this.kept.has(path))
          .map(([path]): RestoreStep => ({ path, action: 'keepNewer', reason: 'it has descendants that are kept' })),
        ...deleted.map(([path], index): RestoreStep => {
          const problem = problems?.[index] ?? null;
          return problem === null ? { path, action: 'delete', reason: '' } : stepOf(path, problem);
        }),
      ];
    }
  }
}
