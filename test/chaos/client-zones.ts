import { nodeClock, type ClientClock } from '@grove/typescript';
import type { GroveCluster } from '../cluster/grove-cluster';
import { Holds } from './holds';
import { LinkProxies } from './link-proxies';
import { linksBetween, type Link } from './network';

/** The place where a client runs: beside one replica, whose network faults and pauses it can share. */
export class Zone {
  /** Called when the zone's clients are paused, and when they have resumed. */
  readonly pauseListeners = new Set<(isPaused: boolean) => void>();
  /** The timers that came due during the current pause, or null if the zone is not paused. */
  private overdue: Map<object | number, () => void> | null = null;

  /** A session clock whose timers do not fire while the zone is paused. Its time keeps advancing, as it does in a stopped process. */
  readonly clock: ClientClock = {
    ...nodeClock,
    setTimer: (delayMs, fire) => {
      const timer = nodeClock.setTimer(delayMs, () => (this.overdue === null ? fire() : this.overdue.set(timer, fire)));
      return timer;
    },
    clearTimer: (timer) => {
      nodeClock.clearTimer(timer);
      this.overdue?.delete(timer);
    },
  };

  /** `endpoints` lead to all replicas, starting with the zone's own. */
  constructor(readonly endpoints: readonly string[]) {}

  get isPaused(): boolean {
    return this.overdue !== null;
  }

  setPaused(isPaused: boolean): void {
    for (const fire of this.overdue?.values() ?? []) fire();
    this.overdue = isPaused ? new Map() : null;
    for (const listener of this.pauseListeners) listener(isPaused);
  }
}

/** One zone per replica, with the same number. A zone reaches the replicas through proxies, in which zone `n` is node `-n`. */
export class ClientZones {
  private readonly paused = new Holds<number>((id, isPaused) => this.all[id - 1]?.setPaused(isPaused));

  private constructor(
    readonly all: readonly Zone[],
    private readonly ids: readonly number[],
    private readonly proxies: LinkProxies,
  ) {}

  static async start(cluster: Pick<GroveCluster, 'ids' | 'endpoint'>): Promise<ClientZones> {
    const { ids } = cluster;
    const proxies = new LinkProxies();
    const zones = ids.map(async (zone) => {
      const ownFirst = [...ids.slice(zone - 1), ...ids.slice(0, zone - 1)];
      const ports = await Promise.all(ownFirst.map((id) => proxies.listen(-zone, id, cluster.endpoint(id))));
      return new Zone(ports.map((port) => `127.0.0.1:${port}`));
    });
    return new ClientZones(await Promise.all(zones), ids, proxies);
  }

  /** Extends cuts between replicas to their zones, which confines each client to its replica's side. Returns a function that heals them. */
  confine(links: readonly Link[]): () => void {
    return this.proxies.cut(
      links.flatMap(([from, to]): Link[] => [
        [-from, to],
        [from, -to],
      ]),
    );
  }

  /** Cuts zones off from all replicas until the returned function is called. */
  isolate(zones: readonly number[]): () => void {
    const nodes = zones.map((zone) => -zone);
    return this.proxies.cut(linksBetween(nodes, this.ids));
  }

  /** Limits each direction of the zones' links to `kilobits` per second, until the returned function is called. */
  throttle(zones: readonly number[], kilobits: number): () => void {
    const heals = zones.flatMap((zone) => [this.proxies.slow(-zone, kilobits), this.proxies.slowTo(-zone, kilobits)]);
    return () => heals.forEach((heal) => heal());
  }

  /** Stops the traffic and the timers of the zones' clients until the returned function is called. */
  pause(zones: readonly number[]): () => void {
    const reconnect = this.isolate(zones);
    const resume = this.paused.acquire(zones);
    return () => {
      resume();
      reconnect();
    };
  }

  close(): Promise<void> {
    return this.proxies.close();
  }
}
