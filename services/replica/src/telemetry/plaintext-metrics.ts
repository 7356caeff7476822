import { Counter, Gauge, type Registry } from 'prom-client';

const ports = ['client', 'zookeeper', 'peer'] as const;

/** A port that can accept plaintext and TLS connections at the same time. */
export type PlaintextPort = (typeof ports)[number];

export interface PlaintextMetrics {
  readonly plaintextConnections: Gauge<'port'>;
  readonly plaintextConnectionsAcceptedTotal: Counter<'port'>;
}

/** Declares the metrics that show the progress of a move to TLS. */
export function plaintextMetrics(registers: Registry[]): PlaintextMetrics {
  const scope = 'by `port` (client, zookeeper or peer). Counted only on a port that accepts both plaintext and TLS.';
  const labelNames = ['port'] as const;
  const plaintextConnections = new Gauge({
    name: 'grove_plaintext_connections',
    help: `Number of open incoming connections without TLS, ${scope}`,
    labelNames,
    registers,
  });
  const plaintextConnectionsAcceptedTotal = new Counter({
    name: 'grove_plaintext_connections_accepted_total',
    help: `Number of connections accepted without TLS, ${scope}`,
    labelNames,
    registers,
  });
  for (const port of ports) {
    plaintextConnections.set({ port }, 0);
    plaintextConnectionsAcceptedTotal.inc({ port }, 0);
  }
  return { plaintextConnections, plaintextConnectionsAcceptedTotal };
}
