import {
  connect,
  defaultSessionOptions,
  digestIdentity,
  ErrorCode,
  GroveClient,
  GroveError,
  GrpcTransport,
  nodeClock,
  nodeRandom,
  openAcl,
  Right,
  SessionCore,
  watchStream,
  writeOnce,
  type Acl,
  type WatchStream,
} from '@grove/typescript';
import { pause } from '../cluster/until';

export interface SoakLoadOptions {
  /** The client endpoints of the replicas. The test periodically drops the connections to these endpoints. */
  readonly endpoints: readonly string[];
  readonly steadySessions: number;
  readonly churners: number;
}

const KEYS = 500;
const ROOT = '/soak/keys';
/** Number of ephemeral znodes per session. */
const EPHEMERALS = 20;
const STEADY_TIMEOUT_MS = 20_000;
const CHURN_TIMEOUT_MS = 4_000;
const BATCH = 20;
/** One in this many short-lived sessions is abandoned and left to expire. */
const ABANDON_EVERY = 10;
/** The pause between batches of operations. The soak test looks for leaks, so it does not need maximum throughput. */
const BATCH_PAUSE_MS = 5;
const WRITE_ONCE_PAUSE_MS = 20;

/** Errors that are expected when several sessions write the same keys. */
const expected: readonly number[] = [ErrorCode.NONODE, ErrorCode.NODEEXISTS, ErrorCode.BADVERSION, ErrorCode.THROTTLEDOP];

/**
 * A workload that exercises every resource that a replica could leak: closed and expired sessions, unique identities and ACLs, all kinds of
 * watches, ephemeral znodes, request IDs, values of many sizes and dropped connections. The tree size stays bounded.
 */
export class SoakLoad {
  /** Number of distinct ACLs set so far. */
  lists = 0;
  sessions = 0;
  operations = 0;
  events = 0;
  /** Unexpected events: failed operations, expiry of a live client's session, and lost watches. */
  readonly errors: string[] = [];
  private stopped = false;
  private readonly workers: Promise<void>[] = [];
  private readonly steady: GroveClient[] = [];
  private stream: WatchStream | null = null;

  constructor(private readonly options: SoakLoadOptions) {}

  async start(): Promise<void> {
    const client = await connect({ endpoints: this.options.endpoints });
    await client.create(ROOT, new Uint8Array(0), { parents: true });
    await client.create('/soak/short', new Uint8Array(0));
    await client.create('/soak/once', new Uint8Array(0));
    await Promise.all(Array.from({ length: KEYS }, (_, n) => client.create(`${ROOT}/${n}`, this.data())));
    await client.close();
    for (let n = 0; n < this.options.steadySessions; n += 1) this.begin(`steady session ${n}`, () => this.steadySession());
    for (let n = 0; n < this.options.churners; n += 1) this.begin(`short sessions ${n}`, () => this.shortSessions());
    this.begin('idempotent writes', () => this.writesOnce());
    this.begin('watch stream', () => this.followStream());
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.stream?.return();
    await Promise.all(this.workers);
    await Promise.all(this.steady.map((client) => client.close()));
  }

  private begin(label: string, work: () => Promise<void>): void {
    this.workers.push(
      work().catch((error: unknown) => {
        this.errors.push(`${label}: ${error instanceof Error ? error.message : String(error)}`);
      }),
    );
  }

  private data(): Uint8Array {
    return new Uint8Array(1 + Math.floor(Math.random() * 1_000)).fill(0x2e);
  }

  private key(): string {
    return `${ROOT}/${Math.floor(Math.random() * KEYS)}`;
  }

  /** Returns a unique ACL that still allows access to everyone. */
  private uniqueAcl(): readonly Acl[] {
    this.lists += 1;
    return [...openAcl, { rights: Right.read, identity: digestIdentity(`user-${this.lists}`, 'secret') }];
  }

  /** Awaits an operation, and ignores the errors that are expected when sessions race to write the same znode. */
  private async done(operation: Promise<unknown>): Promise<void> {
    try {
      await operation;
      this.operations += 1;
    } catch (error) {
      if (!(error instanceof GroveError) || !expected.includes(error.code)) throw error;
    }
  }

  private async steadySession(): Promise<void> {
    const client = await connect({ endpoints: this.options.endpoints, sessionTimeoutMs: STEADY_TIMEOUT_MS });
    this.steady.push(client);
    client.onState((state) => {
      if (state === 'EXPIRED') this.errors.push(`session ${client.sessionId} expired while its client was running`);
    });
    const onEvent = (): void => void (this.events += 1);
    await client.addWatch(ROOT, onEvent, {
      recursive: true,
      withData: true,
      onLost: (error) => this.errors.push(`a watch was lost: ${error.message}`),
    });
    while (!this.stopped) {
      await Promise.all(Array.from({ length: BATCH }, () => this.done(this.someOperation(client, onEvent))));
      await pause(BATCH_PAUSE_MS);
    }
  }

  private async someOperation(client: GroveClient, onEvent: () => void): Promise<unknown> {
    const key = this.key();
    const roll = Math.random();
    if (roll < 0.3) return client.getData(key);
    if (roll < 0.36) return client.getData(key, { watch: onEvent });
    if (roll < 0.4) return client.exists(`${ROOT}/none-${Math.floor(Math.random() * KEYS)}`, { watch: onEvent });
    if (roll < 0.45) return client.getChildren(ROOT, { watch: onEvent });
    if (roll < 0.47) return client.getData(key, { consistency: 'linearizable' });
    if (roll < 0.7) return client.setData(key, this.data());
    if (roll < 0.85) return client.setAcl(key, this.uniqueAcl());
    if (roll < 0.9) return client.delete(key);
    if (roll < 0.97) return client.create(key, this.data(), { acl: this.uniqueAcl() });
    return client.multi([
      { type: 'setData', path: `${ROOT}/0`, data: this.data(), version: null },
      { type: 'setData', path: key, data: this.data(), version: null },
    ]);
  }

  /** Runs short-lived sessions with unique identities, ephemeral znodes and watches. Each is closed or left to expire. */
  private async shortSessions(): Promise<void> {
    while (!this.stopped) {
      const core = new SessionCore(
        { ...defaultSessionOptions, endpoints: this.options.endpoints, sessionTimeoutMs: CHURN_TIMEOUT_MS },
        { clock: nodeClock, random: nodeRandom, transport: new GrpcTransport(undefined) },
      );
      const client = new GroveClient(core, { endpoints: this.options.endpoints });
      core.start();
      this.sessions += 1;
      const number = this.sessions;
      const onEvent = (): void => void (this.events += 1);
      await client.addAuth('digest', `short-${number}:secret`);
      const acl: readonly Acl[] = [...openAcl, { rights: Right.all, identity: digestIdentity(`short-${number}`, 'secret') }];
      this.lists += 1;
      await Promise.all([
        this.done(client.addWatch('/soak/short', onEvent, { recursive: number % 2 === 0 })),
        ...Array.from({ length: EPHEMERALS }, (_, n) =>
          this.done(client.create(`/soak/short/${number}-${n}`, this.data(), { ephemeral: true, acl })),
        ),
        ...Array.from({ length: EPHEMERALS }, () => this.done(client.exists(this.key(), { watch: onEvent }))),
      ]);
      if (number % ABANDON_EVERY === 0) core.abandon();
      else await client.close();
    }
  }

  /** Sends unary writes with request IDs. Each write opens new connections. */
  private async writesOnce(): Promise<void> {
    for (let n = 0; !this.stopped; n += 1) {
      const path = `/soak/once/${n % KEYS}`;
      await this.done(
        writeOnce(this.options.endpoints, { type: 'create', path, data: this.data(), kind: 'persistent', sequential: false }),
      );
      await this.done(writeOnce(this.options.endpoints, { type: 'delete', path, version: null }));
      await pause(WRITE_ONCE_PAUSE_MS);
    }
  }

  private async followStream(): Promise<void> {
    const stream = watchStream('/soak', { endpoints: this.options.endpoints, recursive: true, withData: true, withPreviousData: true });
    this.stream = stream;
    let last = 0;
    for await (const event of stream) {
      this.events += 1;
      if (event.zxid < last) this.errors.push(`the watch stream went back from ${last} to ${event.zxid}`);
      last = event.zxid;
    }
  }
}
