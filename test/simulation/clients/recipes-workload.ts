import { ReadOvertakenError } from '@grove/typescript';
import type { Cache, Hold, Recipes } from '@grove/typescript/recipes';
import { ExclusionMonitor } from '../../locks/exclusion-monitor';
import { withLock, type LockKind } from '../../locks/lock-environment';
import type { SimulatedCluster } from '../environment/simulated-cluster';
import type { SimulatedProcess } from '../environment/simulated-process';
import { CoordinationWorkload } from './coordination-workload';

const SESSION_MS = 4_000;
const CUT_OFF_MS = 1.5 * SESSION_MS;
const FAULT_FREE_MS = 12_000;
const EXPECTED_ERRORS = ['HoldLostError', 'LOCKEXPIRED', 'SESSIONEXPIRED', 'OUTCOMEUNKNOWN'];

/** A recipe's write can overtake the application's own reads. The recipes themselves must never report that error. */
function ignoreOvertaken(error: unknown): void {
  if (!(error instanceof ReadOvertakenError)) throw error;
}

/** Client processes that each use all recipes at once: every kind of lock, leader election, a cache, and the coordination recipes. */
export class RecipesWorkload {
  readonly counts = { recipeHolds: 0, recipeHoldsLost: 0, cacheChanges: 0 };
  /** By the path of the lock. */
  readonly monitors = new Map<string, ExclusionMonitor>();
  private readonly started = new Map<string, { readonly recipes: Recipes; readonly cache: Cache }>();
  private hasCutOffHolder = false;
  private phase: 'running' | 'ending' | 'closed' = 'running';
  private written = 0;
  private readonly coordination = new CoordinationWorkload({
    nowMs: () => this.cluster.loop.nowMs,
    pause: (name, msMax) => this.pause(this.processOf(name), msMax),
    fail: (message) => this.fail(message),
  });

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly processes: readonly SimulatedProcess[],
  ) {}

  async start(): Promise<void> {
    await Promise.all(this.processes.map((process) => this.use(process)));
    await this.cluster.loop.pause(CUT_OFF_MS);
  }

  /** Checks the progress and the final state after the faults have ended, and closes the sessions. */
  async finish(): Promise<void> {
    const { loop } = this.cluster;
    const before = this.counts.recipeHolds;
    await loop.pause(FAULT_FREE_MS);
    const holds = this.counts.recipeHolds - before;
    if (holds < 20) this.fail(`only ${holds} lock acquisitions in ${FAULT_FREE_MS} ms without faults`);
    this.phase = 'ending';
    await loop.pause(3_000);
    const [first] = this.started.values();
    if (first !== undefined) await this.coordination.checkFinalState(first.recipes, [...this.started.keys()]);
    await loop.pause(2_000);
    for (const [name, { cache }] of this.started)
      if (cache.get()?.text !== `${this.written}`) this.fail(`the cache of ${name} shows ${cache.get()?.text}, not ${this.written}`);
    this.phase = 'closed';
    await Promise.all(this.started.values().map(({ recipes }) => recipes.close()));
  }

  checkExclusion(): void {
    for (const monitor of this.monitors.values()) monitor.check();
    this.coordination.checkWorkers((name) => this.processOf(name).isPaused);
  }

  private async use(process: SimulatedProcess): Promise<void> {
    const recipes = await process.connect(SESSION_MS);
    await this.coordination.register(process.name, recipes);
    const cache = await recipes.cache('/shown');
    this.started.set(process.name, { recipes, cache });
    let shown = 0;
    cache.onChange(({ znode }) => {
      this.counts.cacheChanges += 1;
      const value = Number(znode?.text);
      if (value < shown) this.fail(`the cache of ${process.name} went from ${shown} back to ${value}`);
      shown = value;
    });
    const lock = (path: string, kind: LockKind): Promise<void> =>
      withLock(recipes, path, kind, (hold) => this.work(process, recipes, kind, hold));
    const steps = [
      () => lock('/lock', 'exclusive'),
      () => lock('/rw', this.cluster.random.chance(0.3) ? 'write' : 'read'),
      () => lock('/permits', 'semaphore'),
      () => recipes.elect('/leader', (hold) => this.work(process, recipes, 'exclusive', hold)),
      () => recipes.lock('/write', () => this.write(recipes).catch(ignoreOvertaken)),
      ...this.coordination.stepsOf(process.name, recipes),
    ];
    for (const step of steps) void this.repeat(process, step);
  }

  private async repeat(process: SimulatedProcess, step: () => Promise<unknown>): Promise<void> {
    while (this.phase === 'running') {
      await step().catch((error: unknown) => {
        if (this.phase !== 'closed' && !EXPECTED_ERRORS.includes((error as Error).name)) this.fail(String((error as Error).stack));
      });
      await this.pause(process, 400);
    }
  }

  private processOf(name: string): SimulatedProcess {
    const found = this.processes.find((process) => process.name === name);
    if (found === undefined) throw new RangeError(`unknown process ${name}`);
    return found;
  }

  private async write(recipes: Recipes): Promise<void> {
    const { client } = recipes;
    // Read the znode's current state first, because an earlier write with an unknown outcome may have been applied.
    const stat = await client.exists('/shown');
    if (stat === null) await client.create('/shown', '0');
    const { data } = await client.getData('/shown');
    const next = Number(Buffer.from(data).toString()) + 1;
    await client.setData('/shown', `${next}`);
    this.written = Math.max(this.written, next);
  }

  private async work(process: SimulatedProcess, recipes: Recipes, kind: LockKind, hold: Hold): Promise<void> {
    const { loop, random } = this.cluster;
    const { path, znode, token } = hold;
    const monitor = this.monitors.getOrInsertComputed(path, () => {
      const created = new ExclusionMonitor(() => loop.nowMs, SESSION_MS);
      created.violated.signal.addEventListener('abort', () => this.fail(`${path}: ${created.violations.join('; ')}`));
      return created;
    });
    const claim = { client: process.name, kind, znode, token, isClaimed: () => !process.isPaused && hold.isHeld };
    this.counts.recipeHolds += 1;
    loop.trace.add(process.name, `acquires ${path} (${kind})`);
    monitor.onClaim(claim);
    // Changes of the leader prolong sessions, so random faults rarely let a holder's session expire. Each run begins with that case.
    if (path === '/lock' && !this.hasCutOffHolder) {
      this.hasCutOffHolder = true;
      for (const id of this.cluster.ids) process.routes.block(id, loop.nowMs + CUT_OFF_MS);
    }
    // Sometimes work for a long time, and always while cut off, so that a session is suspended in the middle of the work.
    const isCutOff = (): boolean => process.routes.blockedUntilMs(1) > loop.nowMs;
    for (let steps = random.chance(0.05) ? 100 : 1; (steps > 0 || isCutOff()) && hold.isHeld; steps -= 1) {
      await this.pause(process, 200);
      // This may be the first code to run after the process was paused, before any other timer has fired.
      monitor.check();
    }
    if (!hold.isHeld && this.phase !== 'closed') {
      this.counts.recipeHoldsLost += 1;
      const outcome = await recipes.client.put('/stale', '').then(() => 'success', String);
      if (!outcome.includes('LOCKEXPIRED')) this.fail(`a write of ${process.name} under a lost lock ended with ${outcome}`);
    }
    monitor.onRelease(claim);
    loop.trace.add(process.name, `${hold.isHeld ? 'releases' : 'has lost'} ${path}`);
  }

  private pause(process: SimulatedProcess, msMax: number): Promise<void> {
    return process.sleep(this.cluster.random.between(0, msMax));
  }

  private fail(message: string): void {
    this.cluster.loop.report('recipes', message);
  }
}
