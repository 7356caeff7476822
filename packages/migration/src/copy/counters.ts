import { absolutePath, inParallel } from '@grove/subtree';
import { COUNTER_MODULUS, relativeParentOf, type CopySide } from './side';

/** Number of parents compared in parallel. */
const PARENTS_AT_A_TIME = 256;
/** Number of sequence counters raised in parallel. The number is low because raising a counter requires a large multi request. */
const WRITES_AT_A_TIME = 2;
const PROGRESS_INTERVAL_MS = 5_000;

/** Returns how far the target's counter is behind the source's, or 0 if it is ahead. Counters wrap around. */
export function lagOf(source: number, target: number): number {
  const lag = (source - target + COUNTER_MODULUS) % COUNTER_MODULUS;
  return lag < COUNTER_MODULUS / 2 ? lag : 0;
}

interface Lagging {
  readonly path: string;
  readonly lag: number;
  /** The source's counter, or null if it has wrapped around, so that the target's counter must wrap too. */
  readonly next: number | null;
}

export interface SequenceCountersOptions {
  readonly source: Pick<CopySide, 'count' | 'isReserved'>;
  readonly target: Pick<CopySide, 'root' | 'count' | 'isReserved' | 'raise' | 'advance'>;
  readonly note: (line: string) => void;
  readonly onShortfall: (problem: string) => void;
  /** Called after each comparison and each write. */
  readonly advance?: () => void;
}

/**
 * Raises the target's sequence counters to match the source's. Otherwise, new items in a copied queue would sort before the existing items,
 * and would be processed out of order or not at all. If the target cannot advance a counter directly, it is raised by creating and deleting
 * temporary children in one multi. Because a multi is atomic, reads never see those children, and an aborted copy leaves none behind.
 */
export class SequenceCounters {
  private parents = new Set<string>();

  constructor(private readonly options: SequenceCountersOptions) {}

  /** Marks a parent whose counter may have advanced in the source. */
  add(parent: string): void {
    this.parents.add(parent);
  }

  childChanged(path: string): void {
    if (path !== '') this.parents.add(relativeParentOf(path));
  }

  /**
   * Raises the sequence counters of all parents that were marked with `add`. `pending` returns the parents with changes that have not been
   * copied yet. These parents are deferred to the next call, because copying their changes will advance their counters.
   */
  async raise(pending: () => ReadonlySet<string> = () => new Set()): Promise<void> {
    const parents = [...this.parents];
    this.parents = new Set();
    const found: Lagging[] = [];
    await inParallel(parents, PARENTS_AT_A_TIME, async (path) => {
      const { source, target } = this.options;
      if (source.isReserved(path) || target.isReserved(path)) return;
      const [from, to] = await Promise.all([source.count(path), target.count(path)]);
      this.options.advance?.();
      if (from === null || to === null) return;
      if (lagOf(from, to) > 0) found.push({ path, lag: lagOf(from, to), next: from > to ? from : null });
    });
    // Find the parents that have changes that are not yet copied. The result includes every change that is reflected in the counters read
    // above, because the watch event for a change arrives before any response that reflects the change.
    const waiting = pending();
    const behind = found.filter(({ path }) => !waiting.has(path));
    for (const { path } of found) if (waiting.has(path)) this.parents.add(path);
    const remaining = new Set(behind);
    await inParallel(behind, PARENTS_AT_A_TIME, async (each) => {
      if (each.next !== null && (await this.options.target.advance?.(each.path, each.next)) === true) remaining.delete(each);
      this.options.advance?.();
    });
    await this.raiseAll([...remaining]);
  }

  private async raiseAll(behind: readonly Lagging[]): Promise<void> {
    const { target, note, onShortfall } = this.options;
    const all = behind.reduce((sum, { lag }) => sum + lag, 0);
    let done = 0;
    let reportedAtMs = performance.now();
    await inParallel(behind, WRITES_AT_A_TIME, async ({ path, lag }) => {
      for (let left = lag; left > 0;) {
        const raised = await target.raise(path, left);
        if (raised === 'missing') return;
        if (raised === 'refused') {
          onShortfall(
            `the sequence counter of ${absolutePath(target.root, path)} in the target remains ${left} lower than in the source, because raising it requires permission to create and delete children`,
          );
          return;
        }
        this.options.advance?.();
        left -= raised;
        done += raised;
        if (performance.now() - reportedAtMs < PROGRESS_INTERVAL_MS) continue;
        reportedAtMs = performance.now();
        note(`raising sequence counters: ${done} of ${all}`);
      }
    });
  }
}
