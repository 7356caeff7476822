import type { ZooKeeperState } from '../../zookeeper-state';
import { messageOf } from '../../operator-error';
import { formatAddress, isWildcard, memberAddresses, portOf, type Address } from '../config/member-address';
import { valueOf } from '../config/zoo-config';
import type { Source } from '../source/source';
import type { SourceServer } from '../source/source-server';

const LOOPBACK = '127.0.0.1';

/** `unknown` is never evidence of a stop: the cause may be the network. */
export type Observation = { readonly state: 'stopped' } | { readonly state: 'running' | 'unknown'; readonly reason: string };

const STOPPED: Observation = { state: 'stopped' };

export interface Ensemble extends Pick<ZooKeeperState, 'membership' | 'whyUnproven'> {
  readonly servers: readonly { readonly id: number | null }[];
}

/** Observes whether ZooKeeper's servers are running. */
export class StopEvidence {
  /** The port that was open at the last observation. Probing it first spares the other servers a connection and a log line. */
  private lastOpen: { readonly server: SourceServer; readonly address: Address } | null = null;

  constructor(
    private readonly source: Pick<Source, 'servers' | 'sharedConfig'>,
    private readonly ensemble: Ensemble,
    private readonly checksPorts: boolean,
  ) {}

  /** Returns `stopped` only if the ports of every named server refuse connections, and no visible process writes its log. */
  async observe(): Promise<Observation> {
    if (this.lastOpen !== null) {
      const again = await this.probe(this.lastOpen.server, this.lastOpen.address);
      if (again.state === 'running') return again;
      this.lastOpen = null;
    }
    const ports = await this.observePorts();
    return ports.state === 'running' ? ports : combine([ports, ...(await this.observeWriters())]);
  }

  /** Probes each named server's ports from its own host, and the other members from the first server's host. */
  async observePorts(): Promise<Observation> {
    return combine(await this.probeAll());
  }

  /** Returns the reason why a stop could not be confirmed if it happened now, or null. */
  async whyUnobservable(): Promise<string | null> {
    const all = [...(await this.probeAll()), ...(await this.observeWriters())];
    return all.flatMap((observation) => (observation.state === 'unknown' ? [observation.reason] : []))[0] ?? null;
  }

  /** Like `observe`, for the time after the switch, when Grove may be listening on the client ports. */
  async observeAfterSwitch(): Promise<Observation> {
    const probes = this.checksPorts
      ? this.source.servers.flatMap((server, at) => this.electionPorts(at).map((address) => this.probe(server, address)))
      : [];
    return combine([...(await Promise.all(probes)), ...(await this.observeWriters())]);
  }

  /** Like `observeAfterSwitch`, but also asks the client ports, because a standalone server has no election port and may write no log. */
  async observeRestart(): Promise<Observation> {
    const queries = this.source.servers.map(async (server, at): Promise<Observation> => {
      const address = this.plaintextPort(at);
      try {
        if (address === null || !(await server.servesZooKeeper(address))) return STOPPED;
        return { state: 'running', reason: `ZooKeeper serves clients at ${formatAddress(address)}` };
      } catch (error) {
        return { state: 'unknown', reason: messageOf(error) };
      }
    });
    return combine(await Promise.all([this.observeAfterSwitch(), ...queries]));
  }

  /** Returns true if the server at this position has a plaintext client port that is checked. */
  canQuery(at: number): boolean {
    return this.plaintextPort(at) !== null;
  }

  /** Returns each server's last zxid, or null if it does not serve or cannot be asked. */
  servedZxids(): Promise<(number | null)[]> {
    return Promise.all(
      this.source.servers.map(async (server, at) => {
        const address = this.plaintextPort(at);
        return address === null ? null : server.servedZxid(address);
      }),
    );
  }

  private plaintextPort(at: number): Address | null {
    const server = this.source.servers[at];
    return this.checksPorts && server !== undefined ? (this.clientPorts(server, at)[0] ?? null) : null;
  }

  private async probeAll(): Promise<Observation[]> {
    if (!this.checksPorts) return [];
    const named = this.source.servers.flatMap((server, at): Promise<Observation>[] => {
      const addresses = [...this.clientPorts(server, at), ...this.electionPorts(at)].filter((address) => address !== null);
      if (addresses.length > 0) return addresses.map((address) => this.probe(server, address));
      return [
        Promise.resolve({ state: 'unknown', reason: `the ports of ${server.files.label} are unknown without its zoo.cfg (--config)` }),
      ];
    });
    return Promise.all([...named, ...this.probeOtherMembers()]);
  }

  /** If the named servers intersect every quorum, the others cannot commit a write, so a member whose host is down is tolerated. */
  private probeOtherMembers(): Promise<Observation>[] {
    const [firstServer] = this.source.servers;
    if (firstServer === undefined) return [];
    const isTolerated = this.ensemble.whyUnproven() === null;
    const others = this.ensemble.membership?.members.filter(({ id }) => this.ensemble.servers.every((server) => server.id !== id)) ?? [];
    return others.map(async ({ id, address }) => {
      const addresses = memberAddresses(address).election.filter(({ host }) => !isWildcard(host));
      const observed: Observation =
        addresses.length === 0
          ? { state: 'unknown', reason: `the address of server ${id} is unknown` }
          : combine(await Promise.all(addresses.map((each) => this.probe(firstServer, each))));
      if (observed.state === 'running') return { ...observed, reason: `${observed.reason} (server ${id}, which was not listed)` };
      return observed.state === 'unknown' && isTolerated ? STOPPED : observed;
    });
  }

  private observeWriters(): Promise<Observation[]> {
    return Promise.all(
      this.source.servers.map(async (server): Promise<Observation> => {
        try {
          const [writer] = await server.logWriters();
          return writer === undefined
            ? STOPPED
            : { state: 'running', reason: `process ${writer.pid} writes the log of ${server.files.label}` };
        } catch (error) {
          return { state: 'unknown', reason: messageOf(error) };
        }
      }),
    );
  }

  private async probe(server: SourceServer, address: Address): Promise<Observation> {
    try {
      const port = await server.probe(address);
      if (port.state === 'refused') return STOPPED;
      if (port.state === 'unknown') return { state: 'unknown', reason: `${formatAddress(address)} cannot be probed (${port.reason})` };
      this.lastOpen ??= { server, address };
      return { state: 'running', reason: `${formatAddress(address)} accepts connections` };
    } catch (error) {
      return { state: 'unknown', reason: messageOf(error) };
    }
  }

  private memberAddress(at: number): string {
    return this.ensemble.membership?.members.find(({ id }) => id === this.ensemble.servers[at]?.id)?.address ?? '';
  }

  private electionPorts(at: number): Address[] {
    return memberAddresses(this.memberAddress(at)).election.map(({ host, port }) => ({ host: isWildcard(host) ? LOOPBACK : host, port }));
  }

  /** Returns the plaintext port and the TLS port. */
  private clientPorts(server: SourceServer, at: number): (Address | null)[] {
    // In an ensemble, the client ports in a shared zoo.cfg may be those of another server.
    const config = server.config ?? ((this.ensemble.membership?.members.length ?? 1) > 1 ? null : this.source.sharedConfig);
    const configured = ['clientPort', 'secureClientPort'].map((key) => {
      const port = portOf(valueOf(config, key));
      return port === null ? null : { host: valueOf(config, `${key}Address`) ?? '', port };
    });
    const ownHost = this.electionPorts(at)[0]?.host ?? LOOPBACK;
    const [plain, secure] = configured;
    const member = memberAddresses(this.memberAddress(at));
    return [plain ?? member.client, secure ?? member.secure].map(
      (address) => address && { host: isWildcard(address.host) ? ownHost : address.host, port: address.port },
    );
  }
}

function combine(observations: readonly Observation[]): Observation {
  return observations.find(({ state }) => state === 'running') ?? observations.find(({ state }) => state === 'unknown') ?? STOPPED;
}
