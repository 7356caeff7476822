import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import type { ZooKeeperSecurity } from '../../zookeeper-client/access';
import { clientPortsOf } from '../config/client-ports';
import { isWildcard, memberAddresses, type Address } from '../config/member-address';
import { valueOf } from '../config/zoo-config';
import type { Source } from '../source/source';

/** The values of --from and the --from-* options. */
export interface PortOptions {
  /** Null for the addresses in the servers' configuration. */
  readonly addresses: readonly Address[] | null;
  readonly security: ZooKeeperSecurity;
}

/** How to reach ZooKeeper's client port. */
export interface PortAccess {
  /** Tried in order. */
  readonly addresses: readonly Address[];
  readonly security: ZooKeeperSecurity;
  readonly timeoutMs: number;
  /** False if the servers have local sessions, which do not appear in their logs. */
  readonly logsSessions: boolean;
}

/** By default, the server whose log is followed comes first. */
export function portAccessOf(
  { timeoutMs }: Pick<Context, 'timeoutMs'>,
  source: Pick<Source, 'servers' | 'sharedConfig' | 'configs'>,
  ensemble: Pick<ZooKeeperState, 'membership'> & { readonly servers: readonly { readonly id: number | null; readonly chosen?: boolean }[] },
  { addresses, security }: PortOptions,
): PortAccess {
  const configured: Address[] = [];
  for (const [at, server] of source.servers.entries()) {
    const { id, chosen } = ensemble.servers[at] ?? {};
    const member = ensemble.membership?.members.find((each) => each.id === id)?.address ?? '';
    const { plain, secure } = clientPortsOf((key) => valueOf(server.config ?? source.sharedConfig, key), member);
    const address = security.tls === null ? plain : (secure ?? plain);
    if (address === null) continue;
    const hosts = [
      address.host,
      ...memberAddresses(member).election.map(({ host }) => host),
      server.host?.replace(/^.*@/, '') ?? '127.0.0.1',
    ];
    const host = hosts.find((each) => !isWildcard(each)) ?? '';
    configured.splice(chosen === true ? 0 : configured.length, 0, { host, port: address.port });
  }
  const logsSessions = source.configs.every((config) => valueOf(config, 'localSessionsEnabled')?.toLowerCase() !== 'true');
  return { addresses: addresses ?? configured, security, timeoutMs, logsSessions };
}
