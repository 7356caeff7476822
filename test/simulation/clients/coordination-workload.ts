import type { Discovery, Recipes, TakenItem } from '@grove/typescript/recipes';

/** Number of participants in the double barrier. */
const MEMBERS = 2;
/** Maximum number of items waiting in the queue. */
const BACKLOG = 5;

interface Call {
  readonly by: string;
  readonly fromMs: number;
  endMs: number;
}

/** The simulation services that the workload needs. */
export interface CoordinationDeps {
  nowMs(): number;
  /** Sleeps for a random time of up to `msMax`. Does not resolve while the process is paused. */
  pause(process: string, msMax: number): Promise<void>;
  fail(message: string): void;
}

/**
 * Workload for the coordination recipes other than locks: counter, queue, double barrier, barrier, run-once and service discovery. Each
 * guarantee is checked as soon as it could be violated.
 */
export class CoordinationWorkload {
  private readonly counts = new Set<number>();
  /** Number of increments with an unknown outcome. */
  private uncertainCounts = 0;
  private readonly items = new Set<string>();
  private readonly done = new Set<string>();
  /** Processed items whose completion has an unknown outcome, because the session ended. */
  private readonly uncertainItems = new Set<string>();
  private readonly inProgress = new Map<string, Map<string, TakenItem>>();
  private nextItem = 0;
  /** Whether the barrier is known to be set, with no removal in progress. */
  private isClosed = false;
  private openings = 0;
  private readonly gatherings: Call[] = [];
  private readonly results = new Map<number, string>();
  private readonly known = new Map<string, Discovery>();
  groups = 0;
  waits = 0;

  constructor(private readonly deps: CoordinationDeps) {}

  /** Returns the steps that a process runs repeatedly. */
  stepsOf(process: string, recipes: Recipes): readonly (() => Promise<unknown>)[] {
    let round = 0;
    return [
      () => this.count(recipes),
      () => this.put(recipes),
      () => this.take(process, recipes),
      () => (process === 'p1' ? this.close(process, recipes) : this.wait(recipes)),
      () => this.gather(process, recipes),
      async () => {
        await this.once(process, recipes, round);
        round += 1;
      },
    ];
  }

  async register(process: string, recipes: Recipes): Promise<void> {
    this.known.set(process, await recipes.discover('/service'));
    await recipes.register('/service', process);
  }

  /** Checks that no two processes are working on the same queue item. */
  checkWorkers(isPaused: (process: string) => boolean): void {
    for (const [item, workers] of this.inProgress) {
      const names = [...workers].filter(([name, taken]) => !isPaused(name) && !taken.signal.aborted).map(([name]) => name);
      if (names.length > 1) this.deps.fail(`${names.join(' and ')} are working on item ${item} at the same time`);
    }
  }

  /** Checks the final state, after a fault-free period and after the processes have stopped. */
  async checkFinalState(recipes: Recipes, processes: readonly string[]): Promise<void> {
    const value = await recipes.counter('/count').value();
    if (value < this.counts.size || value > this.counts.size + this.uncertainCounts) {
      this.deps.fail(
        `the counter is ${value} after ${this.counts.size} confirmed increments and ${this.uncertainCounts} with unknown outcome`,
      );
    }
    while ((await recipes.queue('/queue').size()) > 0) await this.take('p1', recipes);
    const left = [...this.items].filter((item) => !this.done.has(item) && !this.uncertainItems.has(item));
    if (left.length > 0) this.deps.fail(`queue items ${left.join(', ')} were never processed`);
    for (const [name, { instances }] of this.known) {
      const found = instances.map(({ text }) => text).sort();
      if (found.join() !== processes.toSorted().join()) this.deps.fail(`${name} discovered the wrong instances: ${found.join() || 'none'}`);
    }
    if (this.groups < 20 || this.waits < 20)
      this.deps.fail(`insufficient coverage: only ${this.groups} double barrier entries and ${this.waits} barrier waits`);
  }

  private async count(recipes: Recipes): Promise<void> {
    try {
      const value = await recipes.counter('/count').add();
      if (this.counts.has(value)) this.deps.fail(`two increments returned ${value}`);
      this.counts.add(value);
    } catch (error) {
      if (error instanceof Error && error.name === 'OUTCOMEUNKNOWN') this.uncertainCounts += 1;
      throw error;
    }
  }

  private async put(recipes: Recipes): Promise<void> {
    if (this.items.size - this.done.size >= BACKLOG) return;
    this.nextItem += 1;
    const item = `${this.nextItem}`;
    await recipes.queue('/queue').put(item, { priority: this.nextItem % 3 });
    this.items.add(item);
  }

  private async take(process: string, recipes: Recipes): Promise<void> {
    let completing: string | undefined;
    try {
      const text = await recipes.queue('/queue').take(async (item) => {
        const workers = this.inProgress.get(item.text) ?? new Map<string, TakenItem>();
        this.inProgress.set(item.text, workers.set(process, item));
        await this.deps.pause(process, 50);
        workers.delete(process);
        if (workers.size === 0) this.inProgress.delete(item.text);
        if (!item.signal.aborted) completing = item.text;
        return item.text;
      });
      if (this.done.has(text)) this.deps.fail(`item ${text} was delivered again after it was completed`);
      this.done.add(text);
    } catch (error) {
      if (completing !== undefined) this.uncertainItems.add(completing);
      throw error;
    }
  }

  private async close(process: string, recipes: Recipes): Promise<void> {
    const barrier = recipes.barrier('/barrier');
    await barrier.create();
    this.isClosed = true;
    await this.deps.pause(process, 500);
    this.isClosed = false;
    this.openings += 1;
    await barrier.remove();
  }

  private async wait(recipes: Recipes): Promise<void> {
    const { isClosed, openings } = this;
    await recipes.barrier('/barrier').wait();
    this.waits += 1;
    if (isClosed && openings === this.openings) this.deps.fail('a process passed the barrier while it was set');
  }

  private async gather(process: string, recipes: Recipes): Promise<void> {
    const call: Call = { by: process, fromMs: this.deps.nowMs(), endMs: Infinity };
    this.gatherings.push(call);
    try {
      await recipes.doubleBarrier('/gather', MEMBERS, async () => {
        this.groups += 1;
        // Count every other process whose call overlapped this call, even if that process has since crashed.
        const others = this.gatherings.filter(({ by, endMs }) => by !== process && endMs >= call.fromMs);
        if (others.length < MEMBERS - 1) this.deps.fail(`${process} entered the double barrier alone`);
        await this.deps.pause(process, 200);
      });
    } finally {
      call.endMs = this.deps.nowMs();
    }
  }

  private async once(process: string, recipes: Recipes, round: number): Promise<void> {
    const result = await recipes.once(`/once/${round}`, async () => {
      await this.deps.pause(process, 100);
      return `${process} at ${this.deps.nowMs()}`;
    });
    const known = this.results.get(round);
    if (known !== undefined && known !== result) this.deps.fail(`run-once task ${round} returned both ${known} and ${result}`);
    this.results.set(round, result);
  }
}
