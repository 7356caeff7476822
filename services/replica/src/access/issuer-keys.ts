import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '@grove/telemetry';
import type { JWTVerifyGetKey } from 'jose' with { 'resolution-mode': 'import' };
import type { Issuer } from './issuers';

/** Between two loads: anybody can send a token with an unknown key. */
const LOAD_GAP_MS = 1_000;

/** The current keys of one issuer. While they cannot be loaded, the last ones stay in use. */
export class IssuerKeys {
  name: string | null;
  /** Null: none were loaded yet. */
  keys: JWTVerifyGetKey | null = null;
  /** Why the last load failed; null: it did not. */
  problem: string | null = null;
  private loaded = '';
  private next: Promise<void> | null = null;
  private rested: Promise<unknown> = Promise.resolve();
  private readonly timer: NodeJS.Timeout;

  constructor(
    readonly issuer: Issuer,
    private readonly logger: Logger,
    private readonly onChanged: () => void,
  ) {
    this.name = issuer.name;
    this.timer = setInterval(() => void this.refresh(), issuer.refreshMs).unref();
    void this.refresh();
  }

  /** Resolves after a load that began later than this call, so that it has every key that the issuer had used by then. */
  refresh(): Promise<void> {
    if (this.next === null) {
      this.next = this.rested.then(() => {
        this.next = null;
        return this.load();
      });
      this.rested = this.next.then(() => pause(LOAD_GAP_MS, undefined, { ref: false }));
    }
    return this.next;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private async load(): Promise<void> {
    try {
      const { name, keys } = await this.issuer.load();
      const { createLocalJWKSet } = await import('jose');
      const loaded = JSON.stringify([name, keys]);
      this.problem = null;
      if (loaded === this.loaded) return;
      this.keys = createLocalJWKSet({ keys });
      this.name = name;
      this.loaded = loaded;
      this.onChanged();
      this.logger.log('info', 'the keys of a token issuer were loaded', { issuer: name, keys: keys.length });
    } catch (error) {
      const { message: reason } = error as Error;
      if (reason !== this.problem) this.logger.log('warn', 'the keys of a token issuer cannot be loaded', { issuer: this.name, reason });
      this.problem = reason;
    }
  }
}
