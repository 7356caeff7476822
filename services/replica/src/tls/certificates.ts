import { setTimeout as pause } from 'node:timers/promises';
import type { CertificateExpiry, Logger } from '../telemetry';
import { parseCertificates } from '../configuration/pem';
import type { Tls } from '../configuration/tls';
import { expiresSoon, formatExpiry, timeText, whyNotValid } from './certificate-expiry';
import { ReloadingTls } from './reloading-tls';

const pollIntervalMs = 2_000;
/** Delay before rereading changed files, to check that they have stopped changing. */
const settleMs = 500;
const hourMs = 3_600_000;

/** Reloads this replica's certificates when their files change, and logs warnings before they expire. */
export class CertificateManager {
  readonly client: ReloadingTls | null;
  readonly peer: ReloadingTls | null;
  readonly sides: readonly ReloadingTls[];
  private readonly lastWarningMs = new Map<ReloadingTls, number>();
  private timer: NodeJS.Timeout | null = null;
  private isPolling = false;

  constructor(
    client: Tls | null,
    peer: Tls | null,
    private readonly logger: Logger,
    private readonly nowMs: () => number = Date.now,
    peerHost?: string,
  ) {
    this.client = client === null ? null : new ReloadingTls('client', client, logger);
    this.peer = peer === null ? null : new ReloadingTls('peer', peer, logger, peerHost);
    this.sides = [this.client, this.peer].filter((side) => side !== null);
    for (const side of this.sides) side.other = side === this.client ? this.peer : this.client;
  }

  /** Starts polling the certificate files for changes, until `stop` is called. */
  start(): void {
    if (this.sides.length === 0) return;
    for (const side of this.sides) this.logIfNotYetValid(side);
    this.logExpiryWarnings();
    this.timer = setInterval(() => {
      this.logExpiryWarnings();
      void this.poll();
    }, pollIntervalMs);
    this.timer.unref();
  }

  stop(): void {
    if (this.timer !== null) clearInterval(this.timer);
  }

  ends(): CertificateExpiry[] {
    return this.sides.map(({ side, validity }) => ({ certificate: side, ...validity }));
  }

  /** Returns one line per certificate for `/readyz?verbose`. */
  lines(): string[] {
    return this.sides.map(
      ({ side, validity, lastRejection }) =>
        `[+]${side} certificate ${formatExpiry(validity, this.nowMs())}${lastRejection === '' ? '' : ', warning: the new files were rejected; see the log'}`,
    );
  }

  /**
   * Checks the certificate files for changes. Polls run sequentially and never overlap, so a hung file system blocks at most one thread.
   */
  private async poll(): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    for (const side of this.sides) {
      while (await side.poll(this.nowMs())) await pause(settleMs, undefined, { ref: false });
    }
    this.isPolling = false;
  }

  /** Logs expiry warnings: daily once a renewal is overdue, immediately on expiry, and hourly after that. */
  logExpiryWarnings(): void {
    for (const side of this.sides) this.logExpiryWarning(side);
  }

  /** Only the certificate at startup needs this check, because a reload rejects such a certificate. */
  private logIfNotYetValid({ side, cert, validity }: ReloadingTls): void {
    const [own] = parseCertificates(cert);
    const reason = own === undefined || validity.endMs <= this.nowMs() ? null : whyNotValid(own, this.nowMs());
    if (reason === null) return;
    const remedy = "correct this machine's clock, or reissue the certificate with a correct clock";
    this.logger.log('error', `the certificate in --${side}-tls-cert ${reason}, so connections fail until then; ${remedy}`);
  }

  private logExpiryWarning(side: ReloadingTls): void {
    const nowMs = this.nowMs();
    const { endMs } = side.validity;
    if (!expiresSoon(side.validity, nowMs)) {
      this.lastWarningMs.delete(side);
      return;
    }
    const lastWarningMs = this.lastWarningMs.get(side) ?? -Infinity;
    const isOver = endMs <= nowMs;
    const isDue = isOver ? lastWarningMs < endMs || nowMs - lastWarningMs >= hourMs : nowMs - lastWarningMs >= 24 * hourMs;
    if (!isDue) return;
    this.lastWarningMs.set(side, nowMs);
    const fields = { validUntil: timeText(endMs), setting: `--${side.side}-tls-cert` };
    const name = side.side === 'client' ? "this replica's certificate for the client port" : 'the peer certificate';
    if (isOver) this.logger.log('error', `${name} has expired: ${consequence[side.side]}`, fields);
    else this.logger.log('warn', `${name} expires soon; replace its files (no restart is needed)`, fields);
  }
}

const consequence = {
  client: 'new client connections fail. Replace the certificate and key files; no restart is needed',
  peer: 'existing peer connections still work, but restarted replicas cannot reconnect. Replace the certificate and key files; no restart is needed',
} as const;
