import type { EngineApi, EngineOptions, EnginePorts, Verifier } from '@grove/engine';
import { ROOT, address, change, superuser } from '@grove/engine/testing/member-commands';
import { RecipeService } from '@grove/recipes';
import { SeededRandom } from '@grove/test-kit';
import type { MembershipChange } from '@grove/wire';
import { engineOptionsOf } from '../environment/engine-options';
import type { RunLoop } from '../environment/run-loop';
import { SimulatedCluster } from '../environment/simulated-cluster';
import { SimulatedProcess, type RecipeCluster } from '../environment/simulated-process';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { planOf } from '../plan';

/** Mean times between faults. Most faults last longer, so they overlap. */
const REPLICA_FAULT_EVERY_MS = 1_200;
const CLIENT_FAULT_EVERY_MS = 1_500;

const verifier: Verifier = {
  takesTokens: false,
  password: (_password, hash, _address, done) =>
    done(hash === null ? { type: 'refused', reason: 'no such user' } : { type: 'valid', verified: null }),
  token: (_token, _address, done) => done({ type: 'refused', reason: 'no issuer' }),
};

/** The replicas and client processes of the lock scenario, and their faults. */
export class LockCluster extends SimulatedCluster implements RecipeCluster {
  /** No fault affects this process. */
  readonly operator = new SimulatedProcess(this, 'operator', superuser.caller);
  readonly clients: SimulatedProcess[] = [];
  membershipChanges = 0;
  private readonly services = new WeakMap<EngineApi, RecipeService>();
  /** The replicas whose process a fault or the operator currently controls. */
  private readonly reserved = new Set<number>();
  private replacedId = 0;
  private faultsEndMs = 0;

  constructor(
    loop: RunLoop,
    seed: number,
    readonly neverSuspends: boolean,
  ) {
    super(loop, new SeededRandom(seed, 12), { ...planOf(seed), replicas: 3, smallBounds: false });
    for (const id of this.ids) this.createReplica(id);
  }

  get hasFaults(): boolean {
    return this.loop.nowMs < this.faultsEndMs;
  }

  addClient(name: string): SimulatedProcess {
    const client = new SimulatedProcess(this, name);
    this.clients.push(client);
    return client;
  }

  serviceOf(engine: EngineApi): RecipeService {
    const service = this.services.get(engine);
    if (service === undefined) throw new Error('the engine is not part of this cluster');
    return service;
  }

  /** Injects faults, all of which end within `durationMs`, and often replaces a member meanwhile. Resolves after both have ended. */
  async disturb(durationMs: number, holders: () => readonly string[]): Promise<void> {
    const { loop, random } = this;
    this.faultsEndMs = loop.nowMs + durationMs;
    const hasFaults = (): boolean => this.hasFaults;
    void loop.repeat(random, REPLICA_FAULT_EVERY_MS, hasFaults, () => void this.disturbReplica());
    void loop.repeat(random, CLIENT_FAULT_EVERY_MS, hasFaults, () => this.disturbClient(holders()));
    await loop.pause(random.between(0, durationMs / 2));
    if (random.chance(0.6)) await this.replaceMember(random.pick(this.ids));
    await loop.pause(this.faultsEndMs - loop.nowMs);
  }

  private async disturbReplica(): Promise<void> {
    const { random, reserved } = this;
    const replica = (random.chance(0.5) ? this.leader : undefined) ?? random.pick(this.replicas);
    const isIsolated = random.chance(0.4);
    if (isIsolated) this.isolate(replica, this.durationMs(200, 5_000));
    if ((isIsolated && random.chance(0.4)) || reserved.has(replica.id)) return;
    reserved.add(replica.id);
    if (random.chance(0.3)) await this.impair(replica, 'crash', this.durationMs(10, 3_000));
    else if (random.chance(0.4)) await this.stall(replica, this.durationMs(10, 3_000));
    else {
      for (let times = 2 + random.below(7); times > 0 && this.hasFaults; times -= 1) {
        await this.stall(replica, this.durationMs(200, 900));
        await this.loop.pause(random.between(1, 250));
      }
    }
    reserved.delete(replica.id);
  }

  /** Pauses a replica, sometimes together with its clients. */
  private stall(replica: SimulatedReplica, durationMs: number): Promise<void> {
    if (this.random.chance(0.3)) for (const client of this.clients) if (client.replicaId === replica.id) client.pause(durationMs);
    return this.impair(replica, 'pause', durationMs);
  }

  /** Isolates a replica, and confines most clients to their side of the partition. */
  private isolate(replica: SimulatedReplica, durationMs: number): void {
    for (const { routes, replicaId } of this.clients.filter(() => this.random.chance(0.7)))
      for (const id of this.ids) if ((id === replica.id) !== (replicaId === replica.id)) routes.block(id, this.loop.nowMs + durationMs);
    void this.impair(replica, 'isolate', durationMs);
  }

  /** Pauses a client, usually one that holds a lock, or cuts it off from all replicas, often until its session has expired. */
  private disturbClient(holders: readonly string[]): void {
    const { loop, random, clients } = this;
    const client = random.pick(holders.length > 0 && random.chance(0.6) ? clients.filter(({ name }) => holders.includes(name)) : clients);
    const durationMs = this.durationMs(10, random.pick([2_500, 10_000]));
    const isPaused = random.chance(0.6);
    loop.trace.add(client.name, `is ${isPaused ? 'paused' : 'cut off'} for ${Math.round(durationMs)} ms`);
    if (isPaused) client.pause(durationMs);
    else for (const id of this.ids) client.routes.block(id, loop.nowMs + durationMs);
  }

  private durationMs(min: number, max: number): number {
    return Math.min(this.random.between(min, max), this.faultsEndMs - this.loop.nowMs);
  }

  /** Removes a member, leaves it running for a while, and adds it again with an empty disk. */
  private async replaceMember(id: number): Promise<void> {
    const { loop, reserved } = this;
    const other = this.replica((id % this.ids.length) + 1);
    // The operator needs a running replica to send its requests to. Partitions still hit all replicas.
    for (const each of [id, other.id]) {
      await loop.until(`replica ${each} runs`, () => !reserved.has(each));
      reserved.add(each);
    }
    const member = (): { readonly voter: boolean } | undefined => other.status?.config.members.find((each) => each.id === id);
    await this.changeMembers(other, { leaving: [id] }, () => other.status?.ready === true && member() === undefined);
    await loop.pause(this.random.between(200, 2_700));
    this.replica(id).crash('is replaced', false);
    this.replacedId = id;
    this.createReplica(id).start();
    await this.changeMembers(other, { joining: [address(id)] }, () => member() !== undefined);
    await loop.until(`replica ${id} votes again`, () => member()?.voter === true);
    for (const each of [id, other.id]) reserved.delete(each);
  }

  /** Retries a change until `isDone` returns true. The cluster rejects changes while there is no leader or another change is pending. */
  private async changeMembers(via: SimulatedReplica, fields: Partial<MembershipChange>, isDone: () => boolean): Promise<void> {
    const { loop } = this;
    const description = `the membership change ${JSON.stringify(fields)}`;
    loop.trace.add('operator', `requests ${description}`);
    let state: 'due' | 'pending' | 'accepted' = 'due';
    await loop.until(`${description} is complete`, () => {
      if (state === 'due' && !isDone()) {
        state = 'pending';
        this.withEngine(via, (engine) => engine.changeMembers(superuser, change(fields), ({ ok }) => (state = ok ? 'accepted' : 'due')));
      }
      return state !== 'pending' && isDone();
    });
    this.membershipChanges += 1;
  }

  protected options(id: number): EngineOptions {
    return { ...engineOptionsOf(this.plan, id, this.members), superuserX509: ROOT, joinsOnly: id === this.replacedId };
  }

  protected override createEngine(options: EngineOptions, ports: EnginePorts): EngineApi {
    const engine = super.createEngine(options, { ...ports, verifier });
    this.services.set(engine, new RecipeService({ engine, clock: ports.clock }));
    return engine;
  }

  override onEnded(replica: SimulatedReplica, reason: string): void {
    super.onEnded(replica, reason);
    for (const client of [this.operator, ...this.clients]) client.onReplicaEnded();
  }
}
