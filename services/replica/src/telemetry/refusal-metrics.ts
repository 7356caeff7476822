import { Counter, type Registry } from 'prom-client';

const reasons = {
  too_many: "the port's connection limit",
  too_many_of_address: 'the limit per address',
  open_files: 'the open-file limit, at which HTTP ports close their oldest connection',
  tls_handshake: 'a failed handshake',
  tls_abandoned: 'an unfinished handshake, as from a TCP health check',
  protocol: 'the wrong protocol, or malformed HTTP',
  unavailable: 'no leader or client worker',
  auth_failed: 'a failed ZooKeeper login',
  session: 'a ZooKeeper session that cannot be opened or resumed',
  peer_identity: 'the wrong cluster name or replica ID',
};

export type ConnectionRefusal = keyof typeof reasons;
export type CountRefusal = (reason: ConnectionRefusal) => void;

const common = ['too_many', 'open_files', 'tls_handshake', 'tls_abandoned', 'protocol'] as const;
const client = [...common, 'too_many_of_address', 'unavailable'] as const;
const zookeeper = [...client, 'auth_failed', 'session'] as const;
const reasonsByPort = {
  client,
  peer: [...common, 'peer_identity'],
  http: ['open_files'],
  zookeeper,
  zookeeper_admin: ['open_files'],
  zookeeper_rehearsal: zookeeper,
} as const;

/** The coarser reasons of ZooKeeper's statistics and of `grove_zookeeper_connections_refused_total`. */
export const zooKeeperReasons: Partial<Record<ConnectionRefusal, 'too_many' | 'too_many_of_address' | 'tls_handshake' | 'auth_failed'>> = {
  too_many: 'too_many',
  open_files: 'too_many',
  too_many_of_address: 'too_many_of_address',
  tls_handshake: 'tls_handshake',
  tls_abandoned: 'tls_handshake',
  auth_failed: 'auth_failed',
};

/**
 * Declares the counters of refused connections. Returns a function that each listener calls once, to get its counter. That starts the
 * port's series at 0, because Prometheus does not count the first sample of a series as an increase.
 */
export function refusalCounters(registers: Registry[]): (port: keyof typeof reasonsByPort) => CountRefusal {
  const legend = Object.entries(reasons).map(([reason, meaning]) => `${reason} (${meaning})`);
  const all = new Counter({
    name: 'grove_connections_refused_total',
    help: `Number of incoming connections refused, by \`port\` (${Object.keys(reasonsByPort).join(', ')}) and \`reason\`: ${legend.join(', ')}.`,
    labelNames: ['port', 'reason'],
    registers,
  });
  const ofZooKeeper = new Counter({
    name: 'grove_zookeeper_connections_refused_total',
    help: 'Number of ZooKeeper client connections refused, by `reason` (too_many, too_many_of_address, tls_handshake or auth_failed).',
    labelNames: ['reason'],
    registers,
  });
  for (const reason of Object.values(zooKeeperReasons)) ofZooKeeper.inc({ reason }, 0);
  return (port) => {
    for (const reason of reasonsByPort[port]) all.inc({ port, reason }, 0);
    return (reason) => {
      all.inc({ port, reason });
      const coarse = zooKeeperReasons[reason];
      if (port === 'zookeeper' && coarse !== undefined) ofZooKeeper.inc({ reason: coarse });
    };
  };
}
