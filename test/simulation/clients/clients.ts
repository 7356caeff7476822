import type { ConnectionEvents } from '@grove/typescript/session';
import { visitSessionResponse, type SessionResponseVisitor, type WatchEventType } from '@grove/wire';
import { ClientLink } from '../environment/client-link';
import { keepAliveService, sessionService } from '../environment/client-services';
import type { EventQueue } from '../environment/event-queue';
import type { History } from '../history';
import type { SimulationPlan } from '../plan';
import type { SeededRandom } from '@grove/test-kit';
import type { ClientListener } from './client-listener';
import { SimulatedClient, type Dialer } from './simulated-client';
import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';
import { StreamWatcher } from './stream-watcher';
import type { ProbeClient } from '../timeliness/probe-client';
import type { Trace } from '../trace';
import { UnaryCaller } from './unary-caller';
import type { Report } from '../violation';
import { Workload } from './workload';

const STREAM_FILTERS: readonly (readonly WatchEventType[])[] = [['created', 'deleted'], ['dataChanged'], ['deleted', 'childrenChanged']];

const noop = (): void => {};
const IGNORED: SessionResponseVisitor = {
  onStarted: noop,
  onAnswer: noop,
  onEvent: noop,
  onPong: noop,
  onBookmark: noop,
  onEnded: noop,
};

/** All simulated clients of the cluster: sessions that use the real client library, unary callers, and readers of Watch streams. */
export class Clients {
  readonly clients: SimulatedClient[] = [];
  readonly callers: UnaryCaller[] = [];
  readonly watchers: StreamWatcher[] = [];
  /** The clients of the liveness period. Faults do not hit them, and the history does not record them. */
  readonly probes: ProbeClient[] = [];
  private readonly links = new Set<ClientLink>();

  constructor(
    private readonly plan: SimulationPlan,
    private readonly queue: EventQueue,
    random: SeededRandom,
    history: History,
    replicas: readonly SimulatedReplica[],
    private readonly listener: ClientListener,
    report: Report,
    trace: Trace,
  ) {
    const { delayMsMax } = plan.network;
    const onResponse = (replica: SimulatedReplica, process: ReplicaProcess, zxid: number): void =>
      listener.onStateExposed(replica, process, zxid);
    for (let number = 1; number <= plan.clients; number++) {
      const linkRandom = random.fork();
      const workload = new Workload(random.fork(), `c${number}`, true, number === 1 ? plan.largeWrites : 0);
      const clientPlan = { ...plan, sessionTimeoutMs: plan.sessionTimeoutsMs[number - 1] ?? 0 };
      const dialer: Dialer = {
        connect: (replica, client, events) => this.connect(replica, client, linkRandom, events),
        connectForKeepAlive: (replica, client, events) => {
          const link = new ClientLink(queue, linkRandom, client, replica, delayMsMax, keepAliveService, events);
          this.links.add(link);
          return link;
        },
      };
      this.clients.push(new SimulatedClient(number, queue, random.fork(), clientPlan, workload, history, replicas, dialer, report, trace));
    }
    for (let number = 1; number <= plan.callers; number++) {
      const callerPlan = {
        callMs: plan.callMs,
        idlePeriod: plan.idlePeriod,
        delayMsMax,
        sessionTimeoutMs: plan.sessionTimeoutsMs[plan.clients + number - 1] ?? 0,
      };
      const workload = new Workload(random.fork(), `u${number}`, true);
      this.callers.push(new UnaryCaller(number, queue, random.fork(), callerPlan, workload, history, replicas, listener, trace));
    }
    for (let number = 1; number <= plan.watchers; number++) {
      const own = random.fork();
      const recursive = own.chance(0.7);
      const path = recursive ? own.pick(['/w', '/w', '/q', '/e', '/a']) : own.pick(['/k', '/e', '/a']);
      const watcherPlan = {
        path,
        recursive,
        withData: own.chance(0.6),
        withPreviousData: own.chance(0.4),
        types: own.chance(0.3) ? own.pick(STREAM_FILTERS) : [],
        delayMsMax,
        stayMs: own.between(1_500, 10_000),
      };
      this.watchers.push(new StreamWatcher(number, queue, own, watcherPlan, history, replicas, onResponse, report, trace));
    }
  }

  start(): void {
    for (const user of [...this.clients, ...this.callers, ...this.watchers]) user.start();
  }

  /** Whether a client may currently rely on this session, for example to hold a lock. */
  isTrusted(sessionId: number): boolean {
    return [...this.clients, ...this.callers].some(({ trustedSession }) => trustedSession === sessionId);
  }

  /** Closes the connections to a replica process that has exited, as its kernel would. */
  onReplicaEnded(): void {
    for (const probe of this.probes) probe.onReplicaEnded();
    for (const link of [...this.links]) {
      if (link.dead || link.isClosed) this.links.delete(link);
      if (link.dead) link.serverGone();
    }
  }

  private connect(replica: SimulatedReplica, client: SimulatedClient, random: SeededRandom, events: ConnectionEvents): ClientLink {
    const { listener } = this;
    let isStarted = false;
    let isReadOnly = false;
    const onFrame = (frame: Uint8Array): void => {
      if (!isStarted) {
        visitSessionResponse(frame, {
          ...IGNORED,
          onStarted: (started) => {
            isStarted = true;
            isReadOnly = started.readOnly;
            client.onStarted(started);
          },
        });
      }
      events.onFrame(frame);
    };
    const link = new ClientLink(
      this.queue,
      random,
      client,
      replica,
      this.plan.network.delayMsMax,
      sessionService(client.address),
      { onFrame, onClosed: (reason) => events.onClosed(reason) },
      {
        onServerSends: (server, process, frame) => {
          const exposedZxid = highestZxid(frame);
          if (exposedZxid > 0) listener.onStateExposed(server, process, exposedZxid);
        },
        // Two kinds of frame do not count as session activity. The first is a frame received by a replica that has no leader to report the
        // activity to. The second is a late frame on a connection that the client has already closed.
        onServerReceives: (server) => listener.onSessionActivity(server, isStarted && !isReadOnly && !link.isClosed ? client.sessionId : 0),
        onBacklog: (server, backlogBytes, frameBytes) => listener.onBacklog(server, backlogBytes, frameBytes),
      },
    );
    this.links.add(link);
    return link;
  }
}

/** Returns the highest zxid among a frame's responses and events, or 0 if it has none. */
function highestZxid(frame: Uint8Array): number {
  let highest = 0;
  visitSessionResponse(frame, {
    ...IGNORED,
    onAnswer: (_frame, { zxid }) => {
      highest = Math.max(highest, zxid);
    },
    onEvent: ({ zxid }) => {
      highest = Math.max(highest, zxid);
    },
  });
  return highest;
}
