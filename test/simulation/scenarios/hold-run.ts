import { Engine, type EngineOptions } from '@grove/engine';
import { RecipeService } from '@grove/recipes';
import { encodeOperation, type HoldKind } from '@grove/wire';
import { decodeAnswer } from '../clients/unary-response';
import { engineOptionsOf } from '../environment/engine-options';
import { EventQueue, Phase } from '../environment/event-queue';
import { LockCaller, type LockClaim, type LockRequestSpec, type LockChecker } from './lock-caller';
import { planOf, type SimulationPlan } from '../plan';
import { SeededRandom } from '@grove/test-kit';
import { SimulatedDisk } from '../environment/simulated-disk';
import { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type ReplicaListener, type ReplicaProcess } from '../environment/simulated-replica';
import { withTrace } from '../environment/traced-listener';
import { UNOBSERVED } from '../faults/strays';
import { Trace } from '../trace';
import { ViolationError } from '../violation';

const IDS = [1, 2, 3] as const;
const FORMATION_MS = 1_500;
const FAULTS_MS = 20_000;
const HEALED_MS = 15_000;
const SETTLED_MS_MAX = 30_000;
const PATH = '/locks/one';

export interface HoldRunStats {
  readonly kind: string;
  readonly turns: number;
  /** Number of lock acquisitions that were lost because the caller did not renew in time or the validity period expired. */
  readonly lost: number;
  readonly crashes: number;
  /** Number of work steps done under the lock. Before each step, a caller checks that its hold on the lock is still valid. */
  readonly steps: number;
}

/**
 * Simulates callers of RecipeService.Hold that compete for one lock. Replicas crash, hang and are partitioned, and callers disappear or
 * pause until their lock nodes expire.
 *
 * Checks that the validity periods of conflicting acquisitions never overlap, that fencing tokens increase, that every live caller acquires
 * the lock, and that no state is left at the end.
 */
export class HoldRun implements ReplicaListener, LockChecker {
  readonly trace: Trace;
  private readonly queue = new EventQueue();
  private readonly random: SeededRandom;
  private readonly network: SimulatedNetwork;
  private readonly plan: SimulationPlan;
  private readonly replicas: SimulatedReplica[] = [];
  private readonly holdings = new Map<object, RecipeService>();
  private readonly callers: LockCaller[] = [];
  private readonly claims = new Set<LockClaim>();
  private readonly requestSpecs: readonly LockRequestSpec[];
  private newestToken = 0;
  private crashes = 0;
  private steps = 0;

  constructor(
    seed: number,
    /** Callers multiply their lock's validity period by this factor. A value above 1 is a deliberate bug for testing the checker. */
    private readonly validityFactor = 1,
    isTraced = false,
  ) {
    this.trace = new Trace(isTraced, () => this.queue.nowMs);
    this.plan = { ...planOf(seed), replicas: 3, smallBounds: false };
    this.random = new SeededRandom(seed, 12);
    this.network = new SimulatedNetwork(this.queue, this.random.fork(), this.plan.network, { onSend: () => {} });
    const kinds = this.random.pick<readonly HoldKind[]>([['exclusive'], ['exclusive'], ['read', 'write'], ['semaphore']]);
    this.requestSpecs = kinds.map((kind) => ({ path: PATH, kind, permits: kind === 'semaphore' ? 2 : 0, timeoutMs: 1_500 }));
  }

  run(): HoldRunStats {
    for (const id of IDS) this.replicas.push(this.createReplica(id));
    for (const replica of this.replicas) replica.start();
    this.advance(FORMATION_MS);
    for (let number = 1; number <= 6; number += 1) this.add(number);
    const endMs = this.queue.nowMs + FAULTS_MS;
    this.disturbReplicas(endMs);
    this.disturbCallers(endMs);
    this.advance(FAULTS_MS + 5_000);
    for (const replica of this.replicas) replica.start();

    // After the faults have healed, every live caller must acquire the lock twice more.
    const before = new Map(this.callers.map((caller) => [caller, caller.turns]));
    this.advance(HEALED_MS);
    for (const [caller, turns] of before)
      if (caller.alive && caller.turns < turns + 2) this.fail(`${caller.name} is still waiting for the lock`);
    for (const caller of this.callers) caller.finish();
    this.await('all callers are idle', () => this.callers.every(({ isIdle }) => isIdle));
    this.await('no sessions remain', () => this.replicas.every(({ status }) => status?.sessions === 0));
    // Check only the lock znode's children. The lock znode itself is a container and may remain: a delayed first Hold call can create it,
    // and a container that never had children is deleted only after ten minutes.
    this.await('no lock nodes remain', () => this.childrenOf(PATH).length === 0);
    this.await('no replica retains lock state', () =>
      this.replicas.every(({ process }) => {
        const engine = process?.engine ?? null;
        return engine !== null && this.holdings.get(engine)?.pathsInUse === 0;
      }),
    );
    const sum = (value: (caller: LockCaller) => number): number => this.callers.reduce((total, caller) => total + value(caller), 0);
    return {
      kind: this.requestSpecs.map(({ kind }) => kind).join(),
      turns: sum(({ turns }) => turns),
      lost: sum(({ lost }) => lost),
      crashes: this.crashes,
      steps: this.steps,
    };
  }

  onHeld(claim: LockClaim): void {
    const { caller, token } = claim;
    if (!this.claims.has(claim)) {
      this.claims.add(claim);
      this.trace.add(caller.name, `acquires the lock (${caller.spec.kind}) with token ${token}`);
      if (caller.spec.kind === 'exclusive') {
        if (token <= this.newestToken)
          this.fail(`fencing token ${token} of ${caller.name} is not greater than the previous token ${this.newestToken}`);
        this.newestToken = token;
      }
    }
    this.checkExclusion(claim);
  }

  onStep(claim: LockClaim): void {
    this.steps += 1;
    this.checkExclusion(claim);
  }

  private checkExclusion(claim: LockClaim): void {
    const { nowMs } = this.queue;
    const holding = [...this.claims].filter(({ isOver, untilMs }) => !isOver && untilMs > nowMs);
    for (const each of this.claims) if (!holding.includes(each) && each !== claim) this.claims.delete(each);
    if (claim.untilMs <= nowMs) return;
    const { kind, permits } = claim.caller.spec;
    const isFine =
      kind === 'semaphore' ? holding.length <= permits : holding.length === 1 || holding.every(({ caller }) => caller.spec.kind === 'read');
    if (isFine) return;
    const all = holding.map(
      ({ caller, token, untilMs }) => `${caller.name} (${caller.spec.kind}) with token ${token} until ${untilMs.toFixed(1)}`,
    );
    this.fail(`conflicting holders: ${all.join(', ')}`);
  }

  private add(number: number): void {
    const rate = this.random.between(0.98, 1.02);
    const holdingOf = (process: ReplicaProcess): RecipeService | undefined =>
      process.engine === null ? undefined : this.holdings.get(process.engine);
    const caller = new LockCaller(
      `c${number}`,
      this.random.pick(this.requestSpecs),
      this.queue,
      this.random.fork(),
      rate,
      this.replicas,
      holdingOf,
      this,
      this.validityFactor,
    );
    this.callers.push(caller);
    caller.start();
  }

  private disturbReplicas(endMs: number): void {
    const { random, queue } = this;
    const waitMs = random.exponential(1_200);
    if (queue.nowMs + waitMs > endMs) return;
    queue.after(waitMs, null, Phase.io, () => {
      const victim = random.pick(this.replicas);
      const others = IDS.filter((id) => id !== victim.id);
      const forMs = random.between(10, 3_000);
      const variant = random.below(4);
      if (variant === 0) victim.pause(forMs);
      else if (variant === 1) {
        for (const other of others)
          for (const [from, to] of [
            [victim.id, other],
            [other, victim.id],
          ] as const)
            this.network.block(from, to);
        queue.after(forMs, null, Phase.io, () => {
          for (const other of others)
            for (const [from, to] of [
              [victim.id, other],
              [other, victim.id],
            ] as const)
              this.network.unblock(from, to);
        });
      } else if (this.replicas.every(({ alive }) => alive)) {
        this.crashes += 1;
        victim.crash('a crash', random.chance(0.5));
        queue.after(forMs, null, Phase.io, () => victim.start());
      }
      this.disturbReplicas(endMs);
    });
  }

  private disturbCallers(endMs: number): void {
    const { random, queue } = this;
    const waitMs = random.exponential(1_500);
    if (queue.nowMs + waitMs > endMs) return;
    queue.after(waitMs, null, Phase.io, () => {
      const holders = [...this.claims].filter(({ isOver }) => !isOver).map(({ caller }) => caller);
      const victim = random.pick(holders.length > 0 && random.chance(0.5) ? holders : this.callers);
      if (random.chance(0.2) && victim.alive) {
        victim.kill();
        this.add(this.callers.length + 1);
      } else victim.pausedUntilMs = queue.nowMs + random.exponential(2_500);
      this.disturbCallers(endMs);
    });
  }

  private childrenOf(path: string): readonly string[] {
    let children: readonly string[] | null = null;
    const operation = encodeOperation({ type: 'getChildren', path, watch: false });
    const call = { operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: true, minZxid: 0 };
    this.replicas[0]?.process?.engine?.call(call, (bytes) => {
      const { result } = decodeAnswer(bytes);
      children = result?.type === 'getChildren' ? result.children : [];
    });
    this.await('a response arrives', () => children !== null);
    return children ?? [];
  }

  private createReplica(id: number): SimulatedReplica {
    const { plan, queue, random, network } = this;
    const disk = new SimulatedDisk(queue, random.fork(), plan.disk, UNOBSERVED);
    const clock = plan.clocks[id - 1] ?? { rate: 1, wallOffsetMs: 0 };
    const makeEngine: ConstructorParameters<typeof SimulatedReplica>[7] = (options, ports) => {
      const engine = new Engine(options, ports);
      this.holdings.set(engine, new RecipeService({ engine, clock: ports.clock }));
      return engine;
    };
    return new SimulatedReplica(
      id,
      disk,
      queue,
      network,
      random.fork(),
      clock,
      () => this.options(id),
      makeEngine,
      withTrace(this, this.trace),
    );
  }

  private options(id: number): EngineOptions {
    const members = IDS.map((each) => ({ id: each, peerAddress: `r${each}:7420`, clientAddress: `r${each}:7410` }));
    return engineOptionsOf(this.plan, id, members);
  }

  private advance(forMs: number): void {
    const untilMs = this.queue.nowMs + forMs;
    while (this.queue.step(untilMs));
    this.queue.nowMs = untilMs;
  }

  private await(description: string, isSo: () => boolean): void {
    const untilMs = this.queue.nowMs + SETTLED_MS_MAX;
    while (!isSo()) {
      if (this.queue.nowMs >= untilMs)
        this.fail(`timed out waiting until ${description}; ${this.replicas.map(({ status }) => JSON.stringify(status)).join(' ')}`);
      this.advance(20);
    }
  }

  private fail(message: string): never {
    throw new ViolationError('hold', `at ${Math.round(this.queue.nowMs)} ms: ${message}`);
  }

  onStarted(): void {}
  onEnded(): void {}
  onStatus(): void {}
  onLog(): void {}

  onFatal(replica: SimulatedReplica, reason: string, error: Error | null): void {
    this.fail(`replica ${replica.id} exited with a fatal error: ${reason} ${error?.stack ?? ''}`);
  }

  onThrown(replica: SimulatedReplica, error: unknown): void {
    throw error instanceof Error ? error : new Error(`replica ${replica.id}: ${String(error)}`);
  }
}
