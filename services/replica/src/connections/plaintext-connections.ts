import type { Logger, Metrics, PlaintextPort } from '../telemetry';

/** Receives the plaintext connections of a port that also accepts TLS. */
export interface PlaintextObserver {
  /** `address` is the remote IP address. */
  opened(address: string): void;
  closed(): void;
}

/** Each address is logged once per period, and at most `ADDRESSES_MAX` addresses per port, so that clients cannot flood the log. */
const PERIOD_MS = 10 * 60_000;
export const ADDRESSES_MAX = 1_000;

/** Shows operators who still connects to a port without TLS: counts in the metrics, and addresses in the log. */
export class PlaintextConnections implements PlaintextObserver {
  private readonly logged = new Set<string>();
  private periodStartMs = -Infinity;

  constructor(
    private readonly port: PlaintextPort,
    private readonly metrics: Pick<Metrics, 'plaintextConnections' | 'plaintextConnectionsAcceptedTotal'>,
    private readonly logger: Logger,
    private readonly nowMs: () => number = () => performance.now(),
  ) {}

  opened(address: string): void {
    const { port, logged } = this;
    this.metrics.plaintextConnections.inc({ port });
    this.metrics.plaintextConnectionsAcceptedTotal.inc({ port });
    if (this.nowMs() - this.periodStartMs >= PERIOD_MS) {
      this.periodStartMs = this.nowMs();
      logged.clear();
    }
    if (logged.has(address) || logged.size >= ADDRESSES_MAX) return;
    logged.add(address);
    this.logger.log('info', 'accepted a plaintext connection', { port, from: address });
  }

  closed(): void {
    this.metrics.plaintextConnections.dec({ port: this.port });
  }
}
