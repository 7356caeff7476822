import type { EngineApi, Verifier } from '@grove/engine';
import { ROOT, address, requestChange } from '@grove/engine/testing/member-commands';
import { TestCluster, type TestReplica } from '@grove/engine/testing/test-cluster';
import { GroveError } from '@grove/typescript';
import { ErrorCode, type MembershipChange } from '@grove/wire';
import type { HoldRequest, HoldResponse } from '@grove/recipes';
import { LOCK_TIMEOUT_MS, type LockEnvironment } from '../../locks/lock-environment';
import { LockWorkload, type LockCounts } from '../../locks/lock-workload';
import { LockFaults } from './lock-faults';
import { ProcessHost, SimulatedProcess } from '../environment/simulated-process';
import { Trace } from '../trace';
import { ViolationError } from '../violation';

const REPLICAS = 3;
const FAULTS_MS = 10_000;
const USERS = ['ann', 'bob', 'cy'];
const CALL_TIMEOUT_MS = 1_800;
const STEP_TIMEOUT_MS = 60_000;
const PASSWORD_HASH = `$scrypt$ln=10,r=8,p=1$${'A'.repeat(22)}$${'A'.repeat(43)}`;

const verifier: Verifier = {
  takesTokens: false,
  password: (_password, hash, _address, done) =>
    done(hash === null ? { type: 'refused', reason: 'no such user' } : { type: 'valid', verified: null }),
  token: (_token, _address, done) => done({ type: 'refused', reason: 'no issuer' }),
};

const omitBytes = (_key: string, value: unknown): unknown => (value instanceof Uint8Array ? undefined : value);

export interface LockRunStats extends LockCounts {
  readonly membershipChanges: number;
}

/** Runs the lock workload in virtual time while replicas are killed, paused, partitioned, removed and added, often at once. */
export class LockRun {
  readonly trace: Trace;
  private readonly cluster: TestCluster;
  private readonly host: ProcessHost;
  /** The simulated process that runs the operator and the workload's timers. */
  private readonly main: SimulatedProcess;
  private readonly recipeProcesses: readonly SimulatedProcess[];
  /** The process of each user that calls Hold. */
  private readonly holdProcesses: ReadonlyMap<string, SimulatedProcess>;
  private readonly faults: LockFaults;
  private membershipChanges = 0;

  constructor(seed: number, isTraced = false) {
    this.trace = new Trace(isTraced, () => this.cluster.clock.nowMs);
    this.cluster = new TestCluster(REPLICAS, { superuserX509: ROOT, sessionTimeoutMsMin: LOCK_TIMEOUT_MS }, seed);
    this.host = new ProcessHost(this.cluster);
    this.main = new SimulatedProcess(this.host, 'operator', 40_000, { identities: [`x509:${ROOT}`] });
    this.recipeProcesses = [1, 2].map((at) => new SimulatedProcess(this.host, `p${at}`, LOCK_TIMEOUT_MS));
    this.holdProcesses = new Map(USERS.map((name) => [name, new SimulatedProcess(this.host, name, LOCK_TIMEOUT_MS)]));
    this.faults = new LockFaults(this.cluster, this.host, [...this.recipeProcesses, ...this.holdProcesses.values()], this.trace);
  }

  async run(): Promise<LockRunStats> {
    const { cluster } = this;
    for (const replica of cluster.replicas) replica.access = { verifier };
    cluster.start();
    cluster.untilReady();
    const workload = new LockWorkload(await this.finish(this.environment()));
    await this.finish(workload.start());
    const endMs = cluster.clock.nowMs + FAULTS_MS;
    this.faults.start(FAULTS_MS);
    await this.host.advance((cluster.random() * FAULTS_MS) / 2);
    if (cluster.random() < 0.6) await this.replaceMember(this.anyReplica().id);
    await this.advanceUntil('the end of the faults', () => cluster.clock.nowMs > endMs);
    await this.finish(workload.awaitProgress(30_000));
    await this.finish(workload.stop());
    const { violations } = workload.monitor;
    if (violations.length > 0) throw new ViolationError('lock', violations.join('; '));
    return { ...workload.counts, membershipChanges: this.membershipChanges };
  }

  private async environment(): Promise<LockEnvironment> {
    const { cluster, main } = this;
    return {
      nowMs: () => cluster.clock.nowMs,
      sleep: (ms) => new Promise((resolve) => void main.after(ms, resolve)),
      random: () => cluster.random(),
      hold: (replica, request) => this.hold(cluster.replica(replica + 1), request),
      replicaCount: REPLICAS,
      recipeClients: await Promise.all(this.recipeProcesses.map((process) => process.start())),
      operator: await main.start(),
      terminateSession: async (sessionId, force) => {
        const result = await this.call<{ readonly ok: boolean }>(main, this.anyReplica(), (engine, done) =>
          engine.terminateSession(sessionId, force, done),
        );
        if (result?.ok !== true) throw new GroveError(ErrorCode.OUTCOMEUNKNOWN, '', 'the session may still exist');
      },
      users: USERS.map((name, at) => ({ name, id: String(at).repeat(16), password: PASSWORD_HASH })),
    };
  }

  private hold(replica: TestReplica, request: HoldRequest): Promise<HoldResponse | null> {
    const [user = ''] = new TextDecoder().decode(request.credentials[0]?.credential).split(':');
    return this.call<HoldResponse | null>(this.holdProcesses.get(user) ?? this.main, replica, (engine, done) => {
      this.host.recipeServiceOf(replica, engine).hold(request, { credentials: request.credentials }, (result) => {
        if (this.trace.enabled) this.trace.add(`r${replica.id}`, `Hold of ${user}: ${JSON.stringify(result, omitBytes)}`);
        done(result.ok ? result.value : null);
      });
    });
  }

  /** Makes a unary call over the simulated network. Resolves to null if no response arrives in time. */
  private call<T>(
    caller: SimulatedProcess,
    replica: TestReplica,
    serve: (engine: EngineApi, done: (response: T) => void) => void,
  ): Promise<T | null> {
    caller.replicaId = replica.id;
    const { engine, generation } = replica;
    return new Promise((resolve) => {
      caller.after(engine === null ? 1 : CALL_TIMEOUT_MS, () => resolve(null));
      caller.overNetwork(replica.id, () => {
        if (engine === null || replica.generation !== generation) return;
        replica.whenAwake('messages', () =>
          serve(engine, (response) => caller.overNetwork(replica.id, () => caller.whenAwake('frames', () => resolve(response)))),
        );
      });
    });
  }

  /** Removes a member, leaves it running for a while, and adds it again with an empty disk. */
  private async replaceMember(id: number): Promise<void> {
    const { cluster, host } = this;
    const { reserved } = this.faults;
    const replica = cluster.replica(id);
    const other = cluster.replica((id % REPLICAS) + 1);
    // The operator needs a running replica to send its requests to. Partitions still hit all replicas.
    for (const each of [id, other.id]) {
      await this.advanceUntil(`replica ${each} to run`, () => !reserved.has(each));
      reserved.add(each);
    }
    const member = (): { readonly voter: boolean } | undefined => other.engine?.status().config.members.find((each) => each.id === id);
    await this.changeMembers(other, { leaving: [id] }, () => member() === undefined);
    await host.advance(200 + cluster.random() * 2_500);
    host.kill(replica);
    const replacement = cluster.replaced(replica);
    replacement.access = { verifier };
    replacement.overrides = { joinsOnly: true };
    replacement.start();
    await this.changeMembers(other, { joining: [address(id)] }, () => member() !== undefined);
    await this.advanceUntil(`replica ${id} votes again`, () => member()?.voter === true);
    for (const each of [id, other.id]) reserved.delete(each);
  }

  /**
   * Retries a membership change until `isDone` returns true. The cluster rejects changes while there is no leader or another change is
   * pending.
   */
  private async changeMembers(via: TestReplica, change: Partial<MembershipChange>, isDone: () => boolean): Promise<void> {
    this.trace.add('operator', `requests ${JSON.stringify(change)}`);
    let request = requestChange(via, change);
    await this.advanceUntil(`the membership change ${JSON.stringify(change)}`, () => {
      if (request.result !== null && !request.result.ok && !isDone()) request = requestChange(via, change);
      return isDone() && request.result !== null;
    });
    this.membershipChanges += 1;
  }

  private anyReplica(): TestReplica {
    return this.cluster.replica(1 + Math.floor(this.cluster.random() * REPLICAS));
  }

  /** Advances time until the promise settles. */
  private async finish<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    promise.then(settle, settle);
    await this.advanceUntil('a step of the workload', () => isSettled);
    return promise;
  }

  private async advanceUntil(description: string, isDone: () => boolean): Promise<void> {
    for (const endMs = this.cluster.clock.nowMs + STEP_TIMEOUT_MS; !isDone(); await this.host.advance(50)) {
      if (this.cluster.clock.nowMs > endMs) throw new Error(`timed out waiting for ${description}`);
    }
  }
}
