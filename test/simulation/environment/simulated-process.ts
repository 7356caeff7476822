import {
  ErrorCode,
  GroveClient,
  GroveError,
  SessionCore,
  defaultSessionOptions,
  type ClientConnection,
  type ConnectionEvents,
  type RecipeTransport,
} from '@grove/typescript';
import type { Caller, Clock, EngineApi } from '@grove/engine';
import type { TestCluster, TestReplica } from '@grove/engine/testing/test-cluster';
import { RecipeService, type Result } from '@grove/recipes';
import { Recipes, Sessions } from '@grove/typescript/recipes';
import { encodeMessage, decodeMessage } from '@grove/wire';

/**
 * A client process that runs the real recipes code, including its promises, in virtual time. After a pause, it resumes as Node does: it
 * runs overdue timers first and then handles received frames.
 */
export class SimulatedProcess {
  renewed = 0;
  /** The replica that the process last connected to or called, or 0. */
  replicaId = 0;
  /** The partitions that separate the process from some replicas, with the deliveries that each holds back. */
  private readonly partitions = new Set<{ readonly replicas: readonly number[]; readonly held: (() => void)[] }>();
  /** Deliveries held back while the process is partitioned from all replicas, or null if the process is not partitioned. */
  private cutOff: (() => void)[] | null = null;
  private paused: { readonly timers: (() => void)[]; readonly frames: (() => void)[] } | null = null;

  constructor(
    private readonly run: ProcessHost,
    readonly name: string,
    private readonly sessionTimeoutMs: number,
    readonly caller?: Caller,
  ) {}

  get isPaused(): boolean {
    return this.paused !== null;
  }

  async start(): Promise<Recipes> {
    const open = (): Promise<GroveClient> => this.open();
    const sleep = (ms: number): Promise<void> => new Promise((resolve) => void this.after(ms, resolve));
    const recipes = new Recipes(new Sessions(await open(), { open, sleep, random: () => this.run.cluster.random() }));
    recipes.onEvent(() => (this.renewed += 1));
    return recipes;
  }

  /** Calls `fire` after the delay, or on resume if the process is paused at that time. */
  after(ms: number, fire: () => void): object {
    return this.run.cluster.clock.after(ms, () => this.whenAwake('timers', fire));
  }

  pause(): void {
    this.paused ??= { timers: [], frames: [] };
  }

  resume(): void {
    const held = this.paused;
    this.paused = null;
    for (const fire of [...(held?.timers ?? []), ...(held?.frames ?? [])]) this.whenAwake('timers', fire);
  }

  cut(): void {
    this.cutOff ??= [];
  }

  heal(): void {
    const held = this.cutOff ?? [];
    this.cutOff = null;
    for (const arrive of held) arrive();
  }

  /** Holds back all messages to and from these replicas. Returns a function that heals the partition. */
  separateFrom(replicas: readonly number[]): () => void {
    const partition = { replicas, held: new Array<() => void>() };
    this.partitions.add(partition);
    return () => {
      this.partitions.delete(partition);
      for (const deliver of partition.held) deliver();
    };
  }

  /** Delivers a message between this process and a replica, in either direction. */
  overNetwork(replica: number, arrive: () => void): void {
    const deliver = (): void => {
      const held = this.cutOff ?? [...this.partitions].find(({ replicas }) => replicas.includes(replica))?.held;
      if (held === undefined) arrive();
      else held.push(deliver);
    };
    this.run.cluster.clock.after(0.2, deliver);
  }

  whenAwake(kind: 'timers' | 'frames', fire: () => void): void {
    if (this.paused !== null) this.paused[kind].push(fire);
    else {
      this.run.isTouched = true;
      fire();
    }
  }

  private readonly callRecipeService: RecipeTransport = (endpoint, method, bytes, timeoutMs, signal) => {
    const replica = this.run.cluster.replica(Number(endpoint));
    const { engine, generation } = replica;
    const request = decodeMessage(`${method}Request`, bytes);
    return new Promise((resolve, reject) => {
      let call: { cancel(): void } | undefined;
      const toReplica = (fire: () => void): void =>
        this.overNetwork(replica.id, () => replica.generation === generation && replica.whenAwake('messages', fire));
      const abandon = (): void => {
        reject(new GroveError(ErrorCode.OPERATIONTIMEOUT, ''));
        toReplica(() => call?.cancel());
      };
      const timer = this.after(timeoutMs, abandon);
      signal.addEventListener('abort', abandon);
      const reply = (result: Result<object>): void => {
        this.run.cluster.clock.cancel(timer as Parameters<TestCluster['clock']['cancel']>[0]);
        if (result.ok) resolve(encodeMessage(`${method}Response`, result.value));
        else reject(new GroveError(result.code, '', result.message, 0, result.retryAfterMs));
      };
      toReplica(() => {
        if (engine === null || request === null) return;
        const auth = { credentials: [], ...(this.caller && { caller: this.caller }) };
        call = this.run
          .recipeServiceOf(replica, engine)
          .call(method, request, auth, (result) => this.overNetwork(replica.id, () => this.whenAwake('frames', () => reply(result))));
      });
    });
  };

  private open(): Promise<GroveClient> {
    const { cluster } = this.run;
    const core = new SessionCore(
      { ...defaultSessionOptions, endpoints: cluster.replicas.map(({ id }) => `${id}`), sessionTimeoutMs: this.sessionTimeoutMs },
      {
        random: { next: () => cluster.random() },
        clock: {
          nowMs: () => cluster.clock.nowMs,
          setTimer: (delayMs, fire) => this.after(delayMs, fire),
          clearTimer: (timer) => cluster.clock.cancel(timer as Parameters<typeof cluster.clock.cancel>[0]),
          defer: (fire) => void this.after(0, fire),
          afterContinuations: (fire) => void Promise.resolve().then(() => process.nextTick(fire)),
        },
        transport: { connect: (endpoint, events) => this.run.connect(this, cluster.replica(Number(endpoint)), events) },
      },
    );
    return new Promise((resolve) => {
      const stop = core.onState((state) => {
        if (state !== 'CONNECTED') return;
        stop();
        const client = new GroveClient(core, { endpoints: [], recipeTransport: this.callRecipeService });
        if (this.run.neverSuspends) {
          for (const view of [client, client.unordered])
            Object.defineProperty(view, 'state', { get: () => (core.state === 'SUSPENDED' ? 'CONNECTED' : core.state) });
        }
        resolve(client);
      });
      core.start();
    });
  }
}

/** Connects simulated processes to a cluster, and runs their promises in virtual time. */
export class ProcessHost {
  /** Whether a process has just run. If so, its pending promise callbacks must run before time advances. */
  isTouched = false;
  private readonly services = new WeakMap<EngineApi, RecipeService>();
  private readonly links = new Set<{ readonly replica: TestReplica; readonly drop: () => void }>();

  constructor(
    readonly cluster: TestCluster,
    /** A deliberate bug for testing the simulator: if true, clients consider a session alive until they are notified of its end. */
    readonly neverSuspends = false,
  ) {}

  recipeServiceOf(replica: TestReplica, engine: EngineApi): RecipeService {
    const service = this.services.getOrInsertComputed(engine, () => new RecipeService({ engine, clock: this.clockOf(replica) }));
    return service;
  }

  /** Returns a clock whose timers are suspended while the replica is paused and cancelled when its process exits. */
  private clockOf(replica: TestReplica): Clock {
    const { clock } = this.cluster;
    const { engine } = replica;
    const setTimer = (delayMs: number, fire: () => void): ReturnType<typeof clock.after> =>
      clock.after(delayMs, () => {
        if (replica.engine === engine) replica.whenAwake('timers', fire);
      });
    return {
      nowMs: () => clock.nowMs,
      wallMs: () => clock.nowMs,
      setTimer,
      clearTimer: (timer) => clock.cancel(timer as ReturnType<typeof clock.after>),
      defer: (fire) => void setTimer(0, fire),
    };
  }

  /** Kills a replica and resets its clients' connections. */
  kill(replica: TestReplica): void {
    replica.kill();
    for (const link of [...this.links]) if (link.replica === replica) link.drop();
  }

  /** Advances time one event at a time. After each event that reaches a process, runs its promise continuations and then `check`. */
  async advance(durationMs: number, check: () => void = () => undefined): Promise<void> {
    const { clock } = this.cluster;
    const endMs = clock.nowMs + durationMs;
    let isDue = false;
    clock.after(durationMs, () => (isDue = true));
    while (!isDue) {
      clock.until(() => this.isTouched || isDue, durationMs + 1_000);
      this.isTouched = false;
      await new Promise((resolve) => setImmediate(resolve));
      check();
    }
    if (clock.nowMs > endMs + 1) throw new Error('virtual time advanced past the requested end');
    this.cluster.assertHealthy();
  }

  connect(process: SimulatedProcess, replica: TestReplica, events: ConnectionEvents): ClientConnection {
    let isOpen = true;
    process.replicaId = replica.id;
    const link = {
      replica,
      // Closes the connection. The client sees the close after the frames that are already in flight.
      drop: () =>
        process.overNetwork(replica.id, () =>
          process.whenAwake('frames', () => {
            if (!isOpen) return;
            isOpen = false;
            this.links.delete(link);
            events.onClosed('the replica exited');
          }),
        ),
    };
    this.links.add(link);
    const { engine, generation } = replica;
    const stream = engine?.openStream(
      {
        send: (frame) =>
          process.overNetwork(replica.id, () =>
            process.whenAwake('frames', () => {
              if (isOpen) events.onFrame(frame);
            }),
          ),
        backlogBytes: () => 0,
        end: link.drop,
      },
      process.caller,
    );
    if (stream === undefined) link.drop();
    const toReplica = (fire: () => void): void =>
      process.overNetwork(replica.id, () => {
        if (replica.generation === generation) replica.whenAwake('messages', fire);
      });
    return {
      send: (frame) => toReplica(() => stream?.receive(frame)),
      close: () => {
        isOpen = false;
        this.links.delete(link);
        toReplica(() => stream?.disconnected());
      },
    };
  }
}
