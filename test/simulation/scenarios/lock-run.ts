import { GroveError } from '@grove/typescript';
import type { EngineApi } from '@grove/engine';
import type { HoldRequest, HoldResponse } from '@grove/recipes';
import { ErrorCode } from '@grove/wire';
import { LOCK_PATH, LOCK_TIMEOUT_MS, type LockEnvironment, type LockKind } from '../../locks/lock-environment';
import { LockWorkload, type LockCounts } from '../../locks/lock-workload';
import { RecipesWorkload } from '../clients/recipes-workload';
import { RunLoop } from '../environment/run-loop';
import type { SimulatedProcess } from '../environment/simulated-process';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { LockCluster } from './lock-cluster';

const FAULTS_MS = 20_000;
const FAULT_FREE_MS = 8_000;
const USERS = ['ann', 'bob', 'cy', 'dee'];
const KINDS: readonly (readonly LockKind[])[] = [['exclusive'], ['exclusive'], ['read', 'write'], ['semaphore']];
const CALL_TIMEOUT_MS = 1_800;
const STEP_TIMEOUT_MS = 60_000;
const PASSWORD_HASH = `$scrypt$ln=10,r=8,p=1$${'A'.repeat(22)}$${'A'.repeat(43)}`;
/** In the `validity-exceeded` fault, callers rely on a lock for this many times its validity period. */
const PLANTED_VALIDITY_FACTOR = 4;

const omitBytes = (_key: string, value: unknown): unknown => (value instanceof Uint8Array ? undefined : value);

export interface LockRunStats extends LockCounts, Partial<RecipesWorkload['counts']> {
  readonly kinds: string;
  readonly membershipChanges: number;
  /** Number of lock nodes that a caller of Hold lost rather than released. */
  readonly holdsLost: number;
  /** Number of sessions that the recipes had to replace. */
  readonly renewed: number;
}

/** Runs the lock workload and, in every fourth seed, all recipes under faults. See "The lock scenario" in DESIGN.md. */
export class LockRun {
  readonly loop: RunLoop;
  private readonly cluster: LockCluster;
  /** The process of each user that calls Hold, and the speed of its clock. */
  private readonly callers: ReadonlyMap<string, { readonly process: SimulatedProcess; readonly clockRate: number }>;
  private readonly recipes: RecipesWorkload | null;
  /** The chance that a response of Hold is lost during the faults. Requests are duplicated twice as often. */
  private readonly lossChance: number;
  private holdsLost = 0;

  constructor(
    seed: number,
    private readonly planted: string | null,
    isTraced: boolean,
  ) {
    this.loop = new RunLoop(isTraced, { waitMsMax: STEP_TIMEOUT_MS });
    const cluster = (this.cluster = new LockCluster(this.loop, seed, planted === 'session-never-suspended'));
    const { random } = cluster;
    this.callers = new Map(USERS.map((name) => [name, { process: cluster.addClient(name), clockRate: random.between(0.98, 1.02) }]));
    this.lossChance = random.pick([0, 0.01, 0.05]);
    // The recipes take most of a run's time, so the seeds that the `cluster` scenario runs omit them.
    this.recipes =
      seed % 4 === 1
        ? new RecipesWorkload(
            cluster,
            ['p1', 'p2', 'p3', 'p4'].map((name) => cluster.addClient(name)),
          )
        : null;
  }

  async run(): Promise<LockRunStats> {
    const { loop, cluster, recipes } = this;
    cluster.start();
    await loop.until('the cluster is ready', () => cluster.replicas.every(({ status }) => status?.ready === true));
    const kinds = cluster.random.pick(KINDS);
    const environment = await loop.within('the clients have connected', this.environment());
    const workload = new LockWorkload(environment, kinds);
    const { monitor } = workload;
    monitor.violated.signal.addEventListener('abort', () => loop.report('lock', monitor.violations.join('; ')));
    // An operator usually evicts an impaired holder before its lock can expire.
    const hasOperator = cluster.random.chance(0.6);
    await loop.within('the workloads have started', Promise.all([workload.start({ hasOperator }), recipes?.start()]));
    await loop.pause(2_000);
    await cluster.disturb(FAULTS_MS, () => [monitor, ...(recipes?.monitors.values() ?? [])].flatMap(({ claimants }) => claimants));

    const before = new Map(monitor.acquisitions);
    const progress = workload.awaitProgress(30_000);
    const clients = [...USERS, ...environment.recipeClients.map((_, at) => `recipes-${at}`)];
    const hasAcquiredTwice = (client: string): boolean => (monitor.acquisitions.get(client) ?? 0) >= (before.get(client) ?? 0) + 2;
    await Promise.all([
      loop.pause(FAULT_FREE_MS),
      loop.until('every client has acquired the lock twice', () => clients.every(hasAcquiredTwice)),
      loop.within('the workloads have ended', Promise.all([progress, recipes?.finish()])),
    ]);
    await loop.within('the lock workload has stopped', workload.stop());
    await loop.within(
      'the clients have closed',
      Promise.all([...environment.recipeClients, environment.operator].map((each) => each.close())),
    );
    await this.checkNothingRemains();
    const renewed = cluster.clients.reduce((sum, client) => sum + client.renewed, 0);
    const { membershipChanges } = cluster;
    return { ...workload.counts, ...recipes?.counts, kinds: kinds.join(), membershipChanges, holdsLost: this.holdsLost, renewed };
  }

  /** Checks the recipes' mutual exclusion. It runs after every event of a client. */
  readonly check = (): void => this.recipes?.checkExclusion();

  private async checkNothingRemains(): Promise<void> {
    const { loop, cluster } = this;
    await loop.until('no sessions remain', () => cluster.replicas.every(({ status }) => status?.sessions === 0));
    // The lock's own znode may remain: a delayed first call can create it, and a container that never had children lasts for ten minutes.
    let isEmpty = false;
    await loop.until('no lock nodes remain', () => {
      cluster.call(cluster.replica(1), { type: 'getChildren', path: LOCK_PATH, watch: false }, ({ code, result }) => {
        isEmpty = result?.type === 'getChildren' ? result.children.length === 0 : code === ErrorCode.NONODE;
      });
      return isEmpty;
    });
    // A replica keeps the index of an unused queue or barrier for minutes.
    if (this.recipes !== null) return;
    await loop.until('no replica retains lock state', () =>
      cluster.replicas.every(({ process }) => process?.engine && cluster.serviceOf(process.engine).pathsInUse === 0),
    );
  }

  private async environment(): Promise<LockEnvironment> {
    const { loop, cluster } = this;
    const { operator, random } = cluster;
    return {
      nowMs: () => loop.nowMs,
      sleep: operator.sleep,
      random: () => random.next(),
      hold: (replica, request) => this.hold(cluster.replica(replica + 1), request),
      replicaCount: cluster.ids.length,
      recipeClients: await Promise.all([0, 1].map((at) => cluster.addClient(`recipes-${at}`).connect(LOCK_TIMEOUT_MS))),
      operator: await operator.connect(40_000),
      terminateSession: async (sessionId, force) => {
        const result = await operator.call<{ readonly ok: boolean }>(
          random.pick(cluster.replicas),
          (engine, done) => {
            engine.terminateSession(sessionId, force, done);
            return undefined;
          },
          CALL_TIMEOUT_MS,
        );
        if (result?.ok !== true) throw new GroveError(ErrorCode.OUTCOMEUNKNOWN, '', 'the session may still exist');
      },
      users: USERS.map((name, at) => ({ name, id: String(at).repeat(16), password: PASSWORD_HASH })),
    };
  }

  /** Calls Hold with a random wait. During the faults, callers disappear, requests are duplicated, and responses are lost. */
  private async hold(replica: SimulatedReplica, original: HoldRequest): Promise<HoldResponse | null> {
    const { loop, cluster } = this;
    const { random } = cluster;
    const [user = ''] = original.id.split('-');
    const caller = this.callers.get(user);
    if (caller === undefined) throw new RangeError(`unknown user ${user}`);
    const request = { ...original, waitMs: random.chance(0.5) ? 0 : 1 + random.below(800) };
    const serve = (engine: EngineApi, done: (response: HoldResponse | null) => void): { cancel(): void } =>
      cluster.serviceOf(engine).hold(request, { credentials: request.credentials }, (result) => {
        if (loop.trace.enabled) loop.trace.add(user, `Hold: ${JSON.stringify(result, omitBytes)}`);
        done(result.ok ? result.value : null);
      });
    const lossChance = cluster.hasFaults ? this.lossChance : 0;
    // A caller that dies never releases its lock node. The user's next attempt has a new ID, like a new process.
    if (request.release && random.chance(2 * lossChance)) return null;
    if (random.chance(2 * lossChance))
      loop.after(random.exponential(1_500), null, () =>
        cluster.withEngine(random.pick(cluster.replicas), (engine) => serve(engine, () => {})),
      );
    const isLost = random.chance(lossChance);
    const response = await caller.process.call<HoldResponse | null>(
      replica,
      (engine, done) => serve(engine, isLost ? () => {} : done),
      CALL_TIMEOUT_MS,
    );
    if (response?.state === 'lost' && !request.release) this.holdsLost += 1;
    const factor = this.planted === 'validity-exceeded' ? PLANTED_VALIDITY_FACTOR : 1;
    return response?.state === 'held' ? { ...response, validMs: (response.validMs * factor) / caller.clockRate } : response;
  }
}
