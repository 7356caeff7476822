import type { Clock } from '@grove/engine';
import type { Logger } from '../telemetry';
import { UNTRUSTED_PEER, type DialFailure } from './dial-failure';

/** A failure that a restart of the peer can explain is logged only after it has lasted this long. */
const GRACE_MS = 3_000;
const REPEAT_MS = 5 * 60_000;

/** Logs the problems of the control connection to one peer. Each is logged rarely, although the peer is dialed every second. */
export class DialLog {
  /** For each cause since the last connection, the time from which it is logged next. */
  private readonly dueMs = new Map<string, number>();
  private tlsFailure: string | null = null;
  private listener: number;

  constructor(
    private readonly peer: number,
    private readonly address: string,
    private readonly logger: Pick<Logger, 'log'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
  ) {
    this.listener = peer;
  }

  onFailed({ cause, reason, remedy, mayPass }: DialFailure): void {
    const { peer, address } = this;
    const nowMs = this.clock.nowMs();
    const dueMs = this.dueMs.get(cause) ?? nowMs + (mayPass ? GRACE_MS : 0);
    this.dueMs.set(cause, nowMs < dueMs ? dueMs : nowMs + REPEAT_MS);
    if (nowMs >= dueMs)
      this.logger.log(cause === UNTRUSTED_PEER ? 'error' : 'warn', `cannot connect to a peer: ${cause}`, { peer, address, reason, remedy });
  }

  /** `tlsFailure` is why the connection fell back to plaintext, or null. `listener` is the ID of the replica that accepted it. */
  onConnected(tlsFailure: string | null, listener = this.peer): void {
    const { peer, address } = this;
    this.dueMs.clear();
    if (tlsFailure !== null && tlsFailure !== this.tlsFailure)
      this.logger.log('warn', 'connected to a peer in plaintext, because TLS failed', { peer, address, reason: tlsFailure });
    if (listener !== peer && listener !== this.listener) {
      this.logger.log('warn', 'cannot connect to a peer: another replica runs at its address', {
        peer,
        address,
        reason: `the process at this address has --replica ${listener}`,
        remedy: 'give all replicas the same --members, and each the --replica under which its address is listed',
      });
    }
    this.tlsFailure = tlsFailure;
    this.listener = listener;
  }
}
