import {
  SessionCore,
  defaultSessionOptions,
  type Answer,
  type ConnectionEvents,
  type SessionPorts,
  type SessionWatchEvent,
} from '@grove/typescript/session';
import type { SeededRandom } from '@grove/test-kit';
import { encodeOperation, isWrite, type Operation } from '@grove/wire';
import { ClientLink } from '../environment/client-link';
import { ClientRoutes } from '../environment/client-routes';
import { keepAliveService, sessionService, zookeeperService, type ClientService } from '../environment/client-services';
import { Phase, isSimulatedEvent, type EventOwner, type EventQueue } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';

export interface ProbeEnvironment {
  readonly queue: EventQueue;
  readonly trace: Trace;
  readonly delayMsMax: number;
}

/** The timeout of a ZooKeeper session. With a shorter one, P12 does not leave time for ZooKeeper's limits. */
const ZOOKEEPER_OPTIONS = { sessionTimeoutMs: 30_000, silenceMsMax: 10_000 };

/**
 * A client that runs the client package's session logic with its default options, and starts at a chosen replica. In place of a ZooKeeper
 * client, it makes no KeepAlive calls, and leaves a replica only if that ends the connection or is silent for 10 s.
 */
export class ProbeClient implements EventOwner {
  alive = true;
  readonly pausedUntilMs = 0;
  readonly routes = new ClientRoutes();
  readonly core: SessionCore;
  /** The send times of the requests that have no response yet, oldest first. */
  readonly unansweredSinceMs: number[] = [];
  /** Number of Session streams that the client has opened. */
  dials = 0;
  /** How long each new connection waits for its name lookup. */
  lookupMs = 0;
  /** When a replica last read a frame from this client. */
  lastHeardMs = 0;
  private links: ClientLink[] = [];

  /** The client tries `replicas` in the given order. */
  constructor(
    readonly name: string,
    private readonly replicas: readonly SimulatedReplica[],
    sessionTimeoutMs: number,
    private readonly random: SeededRandom,
    private readonly environment: ProbeEnvironment,
    readonly isZooKeeper = false,
  ) {
    const endpoints = replicas.map(({ id }) => `r${id}`);
    this.core = new SessionCore(
      { ...defaultSessionOptions, endpoints, shuffleEndpoints: false, sessionTimeoutMs, ...(isZooKeeper && ZOOKEEPER_OPTIONS) },
      this.ports(),
    );
    this.core.onState((state) => environment.trace.add(name, `session ${this.core.id} is ${state}`));
    this.core.start();
  }

  run(action: () => void): void {
    action();
  }

  submit(operation: Operation, onResponse: (response: Answer, sentMs: number) => void): void {
    const { queue, trace } = this.environment;
    const { type } = operation;
    const sentMs = queue.nowMs;
    this.unansweredSinceMs.push(sentMs);
    this.core.submit(type, isWrite(type), encodeOperation(operation), 0, 0, (response) => {
      this.unansweredSinceMs.shift();
      if (trace.enabled) trace.add(this.name, `${type} sent at ${sentMs} ms: code ${response.code} at zxid ${response.zxid}`);
      onResponse(response, sentMs);
    });
  }

  /** Sets a persistent watch whose events carry data. */
  watch(path: string, onEvent: (event: SessionWatchEvent) => void, onLost: (code: number) => void): void {
    const options = { withData: true };
    this.submit({ type: 'addWatch', path, mode: 'persistent', ...options }, ({ code }) => {
      if (code === 0) this.core.watches.addPersistent(path, false, { options, onEvent, onLost });
      else onLost(code);
    });
  }

  /** Stops the client without closing its connections, as if its machine had lost power. */
  die(): void {
    this.alive = false;
  }

  /** Closes the connections to a replica process that has exited, as its kernel would. */
  onReplicaEnded(): void {
    for (const link of this.links) if (link.dead) link.serverGone();
    this.links = this.links.filter((link) => !link.dead && !link.isClosed);
  }

  private ports(): SessionPorts {
    const { queue } = this.environment;
    return {
      random: this.random,
      clock: {
        nowMs: () => queue.nowMs,
        setTimer: (delayMs, fire) => queue.after(delayMs, this, Phase.timer, fire),
        clearTimer: (timer) => {
          if (isSimulatedEvent(timer)) timer.cancelled = true;
        },
        defer: (fire) => void queue.after(0, this, Phase.check, fire),
      },
      transport: {
        connect: (endpoint, events) => {
          this.dials++;
          return this.connect(endpoint, this.isZooKeeper ? zookeeperService : sessionService('ip:10.0.4.1'), events);
        },
        ...(!this.isZooKeeper && { connectForKeepAlive: (endpoint, events) => this.connect(endpoint, keepAliveService, events) }),
      },
    };
  }

  private connect(endpoint: string, service: ClientService, events: ConnectionEvents): ClientLink {
    const { queue, trace, delayMsMax } = this.environment;
    const replica = this.replicaAt(endpoint);
    if (trace.enabled)
      trace.add(
        this.name,
        `connects to ${endpoint} ${service === keepAliveService ? 'for KeepAlive' : `(${this.core.lastConnectionFailure})`}`,
      );
    const link = new ClientLink(queue, this.random, this, replica, delayMsMax, service, events, {
      onServerReceives: () => (this.lastHeardMs = queue.nowMs),
    });
    link.hold(true, false, this.lookupMs);
    this.links.push(link);
    return link;
  }

  private replicaAt(endpoint: string): SimulatedReplica {
    const replica = this.replicas.find(({ id }) => endpoint === `r${id}`);
    if (replica === undefined) throw new Error(`no replica at ${endpoint}`);
    return replica;
  }
}
