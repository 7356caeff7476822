import { ReadOvertakenError } from '@grove/typescript';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import type { Cache, Hold, Recipes } from '@grove/typescript/recipes';
import { ProcessHost, SimulatedProcess } from '../environment/simulated-process';
import { CoordinationWorkload } from '../clients/coordination-workload';
import { Trace } from '../trace';
import { ViolationError } from '../violation';

const REPLICAS = 3;
const PROCESSES = 4;
const SESSION_MS = 4_000;
const FAULTS_MS = 30_000;
const FAULT_FREE_MS = 12_000;
const PERMITS = 2;

/** Counts of the events in a run. Tests use them to detect a run that exercised nothing. */
export interface RecipesRunStats {
  readonly holds: number;
  /** Number of times that a holder lost its lock rather than releasing it. */
  readonly lost: number;
  /** Number of sessions that had to be replaced. */
  readonly renewed: number;
  readonly cacheChanges: number;
}

type Kind = 'lock' | 'reader' | 'writer' | 'permit' | 'leader';

/** A recipe's write can overtake the application's own reads. The recipes themselves must never report that error. */
function ignoreOvertaken(error: unknown): void {
  if (!(error instanceof ReadOvertakenError)) throw error;
}

class RecipesProcess extends SimulatedProcess {
  readonly held = new Map<Kind, Hold>();
  cache: Cache | null = null;
}

/**
 * Simulates client processes that use the lock, leader election and cache recipes while both replicas and clients are killed, paused and
 * partitioned. Mutual exclusion is checked after every simulated event.
 */
export class RecipesRun {
  readonly cluster: TestCluster;
  readonly trace: Trace;
  private readonly host: ProcessHost;
  private readonly processes: readonly RecipesProcess[];
  private readonly failures: string[] = [];
  private isOver = false;
  private holds = 0;
  private lost = 0;
  private cacheChanges = 0;
  private written = 0;
  private readonly coordination = new CoordinationWorkload({
    nowMs: () => this.cluster.clock.nowMs,
    pause: (name, msMax) => this.pauseOf(this.processOf(name), msMax),
    fail: (message) => this.fail(message),
  });
  private readonly recipes: Recipes[] = [];

  constructor(
    seed: number,
    /** A deliberate bug for testing the simulator: if true, clients consider a session alive until they are notified of its end. */
    neverSuspends = false,
    isTraced = false,
  ) {
    this.trace = new Trace(isTraced, () => this.cluster.clock.nowMs);
    this.cluster = new TestCluster(REPLICAS, {}, seed);
    this.host = new ProcessHost(this.cluster, neverSuspends);
    this.processes = Array.from({ length: PROCESSES }, (_, at) => new RecipesProcess(this.host, `p${at + 1}`, SESSION_MS));
  }

  async run(): Promise<RecipesRunStats> {
    const { cluster, processes } = this;
    cluster.start();
    cluster.untilReady();
    const users = processes.map(async (process) => this.use(process, await process.start()));
    for (const user of users) user.catch((error: unknown) => this.failures.push(String((error as Error).stack)));
    await this.advance(2_000);
    for (const endMs = cluster.clock.nowMs + FAULTS_MS; cluster.clock.nowMs < endMs;) await this.injectFaults();
    const before = this.holds;
    await this.advance(FAULT_FREE_MS);
    if (this.holds < before + 20) this.fail(`only ${this.holds - before} lock acquisitions in ${FAULT_FREE_MS} ms without faults`);
    this.isOver = true;
    await this.advance(3_000);
    await this.checkCoordination();
    for (const { name, cache } of processes) {
      if (cache?.get()?.text !== `${this.written}`) this.fail(`the cache of ${name} shows ${cache?.get()?.text}, not ${this.written}`);
    }
    if (this.failures.length > 0) throw new ViolationError('recipes', this.failures.slice(0, 5).join('\n'));
    const renewed = processes.reduce((sum, process) => sum + process.renewed, 0);
    return { holds: this.holds, lost: this.lost, renewed, cacheChanges: this.cacheChanges };
  }

  /** The main loop of a client process. */
  private async use(process: RecipesProcess, recipes: Recipes): Promise<void> {
    this.recipes.push(recipes);
    await this.coordination.register(process.name, recipes);
    const cache = await recipes.cache('/shown');
    process.cache = cache;
    let shown = 0;
    cache.onChange(({ znode }) => {
      this.cacheChanges += 1;
      const value = Number(znode?.text);
      if (value < shown) this.fail(`the cache of ${process.name} went from ${shown} back to ${value}`);
      shown = value;
    });
    const again = async (step: () => Promise<unknown>): Promise<void> => {
      while (!this.isOver) {
        try {
          await step();
        } catch (error) {
          if (!(error instanceof Error) || !['HoldLostError', 'LOCKEXPIRED', 'SESSIONEXPIRED', 'OUTCOMEUNKNOWN'].includes(error.name))
            throw error;
        }
        await this.pauseOf(process, 400);
      }
    };
    const work = (kind: Kind) => (hold: Hold) => this.work(process, recipes, kind, hold);
    await Promise.all([
      again(() => recipes.lock('/lock', work('lock'))),
      again(() => recipes.elect('/leader', work('leader'))),
      again(() => (this.cluster.random() < 0.3 ? recipes.writeLock('/rw', work('writer')) : recipes.readLock('/rw', work('reader')))),
      again(() => recipes.semaphore('/permits', PERMITS, work('permit'))),
      again(() => recipes.lock('/write', () => this.write(recipes).catch(ignoreOvertaken))),
      ...this.coordination.stepsOf(process.name, recipes).map(again),
    ]);
  }

  private async checkCoordination(): Promise<void> {
    const [recipes] = this.recipes;
    if (recipes === undefined) return;
    const finalCheck = this.coordination.checkFinalState(
      recipes,
      this.processes.map(({ name }) => name),
    );
    finalCheck.catch((error: unknown) => this.fail(String(error)));
    await this.advance(2_000);
    await finalCheck;
  }

  private processOf(name: string): RecipesProcess {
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

  private async work(process: RecipesProcess, recipes: Recipes, kind: Kind, hold: Hold): Promise<void> {
    this.holds += 1;
    process.held.set(kind, hold);
    this.trace.add(process.name, `acquires (${kind})`);
    // Sometimes work for a long time, so that a session is suspended in the middle of the work.
    const steps = this.cluster.random() < 0.05 ? 100 : 1;
    for (let step = 0; step < steps && hold.isHeld; step++) {
      await this.pauseOf(process, 200);
      // Check mutual exclusion here too, because this may be the first code to run after the process was paused, before any timer has
      // fired.
      this.checkExclusion();
    }
    if (!hold.isHeld) {
      this.lost += 1;
      const outcome = await recipes.client.put('/stale', '').then(() => 'success', String);
      if (!outcome.includes('LOCKEXPIRED')) this.fail(`a write of ${process.name} under a lost lock ended with ${outcome}`);
    }
    process.held.delete(kind);
    this.trace.add(process.name, `${hold.isHeld ? 'releases' : 'has lost'} (${kind})`);
  }

  private pauseOf(process: RecipesProcess, msMax: number): Promise<void> {
    return new Promise((resolve) => void process.after(this.cluster.random() * msMax, resolve));
  }

  /** Injects faults one after another, sometimes two at once. */
  private async injectFaults(): Promise<void> {
    const { cluster, processes } = this;
    const pick = <T>(from: readonly T[]): T => from[Math.floor(cluster.random() * from.length)] as T;
    const lastsMs = 200 + cluster.random() * 10_000;
    const process = pick(processes);
    const replica = pick(cluster.replicas);
    const kinds = new Set([pick(['process', 'kill', 'stop', 'cut', 'none']), pick(['process', 'cut off', 'none'])]);
    this.trace.add('world', `faults of ${process.name} and r${replica.id} for ${Math.round(lastsMs)} ms: ${[...kinds].join(', ')}`);
    if (kinds.has('process')) process.pause();
    if (kinds.has('cut off')) process.cut();
    if (kinds.has('kill')) this.host.kill(replica);
    if (kinds.has('stop')) replica.pause();
    if (kinds.has('cut')) for (const { id } of cluster.replicas) if (id !== replica.id) cluster.partition(replica.id, id);
    await this.advance(lastsMs);
    process.resume();
    process.heal();
    if (kinds.has('kill')) replica.start();
    if (kinds.has('stop')) replica.resume();
    cluster.heal();
    await this.advance(cluster.random() * 2_000);
  }

  private advance(durationMs: number): Promise<void> {
    return this.host.advance(durationMs, () => this.checkExclusion());
  }

  private checkExclusion(): void {
    const holders: Record<Kind, string[]> = { lock: [], leader: [], reader: [], writer: [], permit: [] };
    for (const { isPaused, name, held } of this.processes) {
      if (!isPaused) for (const [kind, hold] of held) if (hold.isHeld) holders[kind].push(`${name} (${kind})`);
    }
    const { lock, leader, reader, writer, permit } = holders;
    const atMost = (permits: number, names: readonly string[]): void => {
      if (names.length > permits) this.fail(`${names.join(' and ')} hold the same resource at the same time`);
    };
    atMost(1, lock);
    atMost(1, leader);
    atMost(PERMITS, permit);
    if (writer.length > 0) atMost(1, [...writer, ...reader]);
    this.coordination.checkWorkers((name) => this.processOf(name).isPaused);
  }

  private fail(message: string): void {
    this.failures.push(`${this.cluster.clock.nowMs.toFixed(1)} ms: ${message}`);
  }
}
