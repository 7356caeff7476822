import {
  GroveClient,
  GroveError,
  SessionCore,
  defaultSessionOptions,
  type CallCallback,
  type ClientConnection,
  type ConnectionEvents,
} from '@grove/typescript';
import type { Caller, EngineApi } from '@grove/engine';
import { holdRequestOf, type RecipeService, type Result } from '@grove/recipes';
import { Recipes, Sessions } from '@grove/typescript/recipes';
import { decodeMessage, encodeMessage, recipeMethods, type MethodName, type RequestOf } from '@grove/wire';
import { ClientLink } from './client-link';
import { ClientRoutes } from './client-routes';
import type { ClientService } from './client-services';
import { Phase, isSimulatedEvent, type EventOwner } from './event-queue';
import type { SimulatedCluster } from './simulated-cluster';
import type { SimulatedReplica } from './simulated-replica';

export interface RecipeCluster extends SimulatedCluster {
  serviceOf(engine: EngineApi): RecipeService;
  /** A planted fault: if true, clients consider a session alive until they are notified of its end. */
  readonly neverSuspends: boolean;
}

/** The replica's side of a unary call. */
type Serve<T> = (engine: EngineApi, done: (response: T) => void) => { cancel(): void } | undefined;

function decoded<Method extends MethodName>(method: Method, bytes: Uint8Array): RequestOf<Method> {
  const request: RequestOf<Method> | null = decodeMessage(`${method}Request`, bytes);
  if (request === null) throw new Error(`the client sent a malformed ${method}Request`);
  return request;
}

/** A client process that runs the real recipes code, including its promises, in simulated time. */
export class SimulatedProcess implements EventOwner {
  readonly alive = true;
  pausedUntilMs = 0;
  readonly routes = new ClientRoutes();
  /** Number of sessions that had to be replaced. */
  renewed = 0;
  /** The replica that the process last connected to or called, or 0. */
  replicaId = 0;
  private links: ClientLink[] = [];

  constructor(
    private readonly cluster: RecipeCluster,
    readonly name: string,
    private readonly caller: Caller = { identities: ['ip:10.0.0.1'] },
  ) {}

  get isPaused(): boolean {
    return this.pausedUntilMs > this.cluster.loop.nowMs;
  }

  run(action: () => void): void {
    this.cluster.loop.settleSoon();
    action();
  }

  async connect(sessionTimeoutMs: number): Promise<Recipes> {
    const open = (): Promise<GroveClient> => this.open(sessionTimeoutMs);
    const recipes = new Recipes(new Sessions(await open(), { open, sleep: this.sleep, random: () => this.cluster.random.next() }));
    recipes.onEvent(() => (this.renewed += 1));
    return recipes;
  }

  readonly sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => void this.cluster.loop.queue.after(ms, this, Phase.timer, resolve));

  pause(durationMs: number): void {
    this.pausedUntilMs = Math.max(this.pausedUntilMs, this.cluster.loop.nowMs + durationMs);
  }

  /** Closes the connections to a replica process that has exited, as its kernel would. */
  onReplicaEnded(): void {
    for (const link of this.links) if (link.dead) link.serverGone();
    this.links = this.links.filter((link) => !link.dead && !link.isClosed);
  }

  /** Makes a unary call. After the timeout or an abort, it cancels the call at the replica and resolves to null. */
  call<T>({ id, process }: SimulatedReplica, serve: Serve<T>, timeoutMs: number, signal?: AbortSignal): Promise<T | null> {
    const { loop, random, plan } = this.cluster;
    const { promise, resolve } = Promise.withResolvers<T | null>();
    // A constant delay keeps a cancellation behind its request.
    const delayMs = random.between(0.05, plan.network.delayMsMax);
    const deliver = (to: EventOwner | null, action: () => void): void =>
      void loop.queue.at(Math.max(loop.nowMs, this.routes.blockedUntilMs(id)) + delayMs, to, Phase.io, action);
    let served: ReturnType<Serve<T>>;
    const abandon = (): void => {
      resolve(null);
      deliver(process, () => served?.cancel());
    };
    const timer = timeoutMs === Infinity ? null : loop.queue.after(timeoutMs, this, Phase.timer, abandon);
    const respond = (response: T): void =>
      deliver(this, () => {
        if (timer !== null) timer.cancelled = true;
        resolve(response);
      });
    signal?.addEventListener('abort', abandon);
    this.replicaId = id;
    deliver(process, () => {
      if (process?.engine) served = serve(process.engine, respond);
      else deliver(this, abandon);
    });
    return promise;
  }

  /** The client limits the time of the call. */
  private callRecipeService(replica: SimulatedReplica, method: MethodName, bytes: Uint8Array, done: CallCallback): () => void {
    const auth = { credentials: [], caller: this.caller };
    const recipeMethod = recipeMethods.find((each) => each === method);
    const serve: Serve<Result<object>> = (engine, reply) => {
      const service = this.cluster.serviceOf(engine);
      if (recipeMethod !== undefined) return service.call(recipeMethod, decoded(recipeMethod, bytes), auth, reply);
      if (method === 'Hold') return service.hold(holdRequestOf(decoded(method, bytes)), auth, reply);
      throw new Error(`${method} is not simulated`);
    };
    const cancellation = new AbortController();
    void this.call(replica, serve, Infinity, cancellation.signal).then((result) => {
      if (result === null) done(null);
      else if (result.ok) done(encodeMessage(`${method}Response`, result.value));
      else done(new GroveError(result.code, '', result.message, 0, result.retryAfterMs));
    });
    return () => cancellation.abort();
  }

  private open(sessionTimeoutMs: number): Promise<GroveClient> {
    const { cluster } = this;
    const { queue } = cluster.loop;
    const core = new SessionCore(
      { ...defaultSessionOptions, endpoints: cluster.ids.map(String), sessionTimeoutMs },
      {
        random: cluster.random,
        clock: {
          nowMs: () => queue.nowMs,
          setTimer: (delayMs, fire) => queue.after(delayMs, this, Phase.timer, fire),
          clearTimer: (timer) => {
            if (isSimulatedEvent(timer)) timer.cancelled = true;
          },
          defer: (fire) => void queue.after(0, this, Phase.check, fire),
          afterContinuations: (fire) => void Promise.resolve().then(() => process.nextTick(fire)),
        },
        transport: { connect: (endpoint, events) => this.link(cluster.replica(Number(endpoint)), events) },
      },
    );
    return new Promise((resolve) => {
      const stop = core.onState((state) => {
        if (state !== 'CONNECTED') return;
        stop();
        const client = new GroveClient(core, { endpoints: [] });
        if (cluster.neverSuspends) {
          for (const view of [client, client.unordered])
            Object.defineProperty(view, 'state', { get: () => (core.state === 'SUSPENDED' ? 'CONNECTED' : core.state) });
        }
        resolve(client);
      });
      core.start();
    });
  }

  private link(replica: SimulatedReplica, events: ConnectionEvents): ClientConnection {
    const { loop, random, plan } = this.cluster;
    const service: ClientService = (engine, sink) => engine.openStream(sink, this.caller);
    const link = new ClientLink(loop.queue, random, this, replica, plan.network.delayMsMax, service, events);
    this.replicaId = replica.id;
    this.links.push(link);
    const call: ClientConnection['call'] = (...values) => this.callRecipeService(replica, ...values);
    return Object.assign(link, { call });
  }
}
