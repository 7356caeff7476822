import { setTimeout as pause } from 'node:timers/promises';
import type { CertificateEnd, Logger } from '@grove/telemetry';
import type { Tls } from '../configuration/tls';
import { isEnding, termText, timeText } from './certificate-term';
import { RenewedTls } from './renewed-tls';

const lookEveryMs = 2_000;
/** Delay before rereading changed files, to check that they have stopped changing. */
const restMs = 500;
const hourMs = 3_600_000;

/** Reloads this replica's certificates when their files change, and logs warnings before they expire. */
export class Certificates {
  readonly client: RenewedTls | null;
  readonly peer: RenewedTls | null;
  private readonly sides: readonly RenewedTls[];
  private readonly saidMs = new Map<RenewedTls, number>();
  private timer: NodeJS.Timeout | null = null;
  private isLooking = false;

  constructor(
    client: Tls | null,
    peer: Tls | null,
    private readonly logger: Logger,
    private readonly nowMs: () => number = Date.now,
  ) {
    this.client = client === null ? null : new RenewedTls('client', client, logger);
    this.peer = peer === null ? null : new RenewedTls('peer', peer, logger);
    this.sides = [this.client, this.peer].filter((side) => side !== null);
  }

  /** Polls the files until `stop` is called. */
  start(): void {
    if (this.sides.length === 0) return;
    this.remind();
    this.timer = setInterval(() => {
      this.remind();
      void this.look();
    }, lookEveryMs);
    this.timer.unref();
  }

  stop(): void {
    if (this.timer !== null) clearInterval(this.timer);
  }

  ends(): CertificateEnd[] {
    return this.sides.map(({ side, endMs }) => ({ certificate: side, endMs }));
  }

  /** Returns one line per certificate for `/readyz?verbose`. */
  lines(): string[] {
    return this.sides.map(({ side, endMs }) => `[+]${side} certificate ${termText(endMs, this.nowMs())}`);
  }

  /** Polls are sequential and never overlap, so a hung file system blocks at most one thread. */
  private async look(): Promise<void> {
    if (this.isLooking) return;
    this.isLooking = true;
    for (const side of this.sides) {
      while (await side.look(this.nowMs())) await pause(restMs, undefined, { ref: false });
    }
    this.isLooking = false;
  }

  /** Logs expiry warnings: daily during the last 21 days, immediately on expiry, and hourly after that. */
  remind(): void {
    for (const side of this.sides) this.remindOf(side);
  }

  private remindOf(side: RenewedTls): void {
    const nowMs = this.nowMs();
    const { endMs } = side;
    if (!isEnding(endMs, nowMs)) {
      this.saidMs.delete(side);
      return;
    }
    const saidMs = this.saidMs.get(side) ?? -Infinity;
    const isOver = endMs <= nowMs;
    const isDue = isOver ? saidMs < endMs || nowMs - saidMs >= hourMs : nowMs - saidMs >= 24 * hourMs;
    if (!isDue) return;
    this.saidMs.set(side, nowMs);
    const fields = { validUntil: timeText(endMs), setting: `--${side.side}-tls-cert` };
    if (isOver) this.logger.log('error', `the ${side.side} certificate has expired: ${consequence[side.side]}`, fields);
    else
      this.logger.log('warn', `the ${side.side} certificate expires in less than 21 days; replace its files (no restart is needed)`, fields);
  }
}

const consequence = {
  client: 'new client connections fail. Replace its files; no restart is needed',
  peer: 'existing peer connections still work, but restarted replicas cannot reconnect. Replace its files; no restart is needed',
} as const;
