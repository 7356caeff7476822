import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '../telemetry';
import type { JWTVerifyGetKey } from 'jose';
import type { Issuer } from './issuers';
import type { KeySet } from './saved-keys';

/**
 * Minimum interval between fetches of an issuer's keys. The rate is limited because any client can trigger a fetch by sending a token
 * signed with an unknown key.
 */
const LOAD_GAP_MS = 1_000;
/** How long keys stay in use without a successful fetch. The issuer may have withdrawn a leaked key in the meantime. */
export const KEYS_AGE_MAX_MS = 24 * 3_600_000;

/** Caches one token issuer's signing keys. If a refresh fails, the previous keys stay in use until they expire, even across a restart. */
export class IssuerKeys {
  name: string | null;
  /** Looks up the issuer's signing key for a token. Null until the keys have been loaded, and after they have expired. */
  keys: JWTVerifyGetKey | null = null;
  /** The error from the last attempt to load the keys, or null if that attempt succeeded. */
  problem: string | null = null;
  /**
   * Resolves after the first attempt to load the keys succeeds. If that attempt fails, resolves after the saved keys have been read from
   * disk instead.
   */
  readonly initialized: Promise<void>;
  private loaded = '';
  private fetchedAtMs = 0;
  /** The value of `loaded` when the keys were last saved to disk. */
  private written = '';
  private next: Promise<void> | null = null;
  private cooldown: Promise<unknown> = Promise.resolve();
  private readonly timer: NodeJS.Timeout;

  constructor(
    readonly issuer: Issuer,
    private readonly logger: Logger,
    private readonly onChanged: () => void,
  ) {
    this.name = issuer.name;
    this.timer = setInterval(() => void this.refresh(), issuer.refreshMs).unref();
    this.initialized = this.refresh().then(() => this.restore());
  }

  /**
   * Reloads the keys. The returned promise waits for a load that starts after this call, not for one already in progress, so the loaded
   * keys include every key that the issuer used before the call.
   */
  refresh(): Promise<void> {
    if (this.next === null) {
      this.next = this.cooldown.then(() => {
        this.next = null;
        return this.load();
      });
      this.cooldown = this.next.then(() => pause(LOAD_GAP_MS, undefined, { ref: false }));
    }
    return this.next;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private async load(): Promise<void> {
    try {
      // Read the library at startup even if the issuer is unreachable. Later, the process may have no file descriptor to spare.
      await import('jose');
      const keySet = await this.issuer.load();
      if (await this.use(keySet)) this.logger.log('info', 'loaded token issuer keys', { issuer: keySet.name, keys: keySet.keys.length });
      this.problem = null;
      this.fetchedAtMs = Date.now();
      await this.save(keySet);
    } catch (error) {
      const { message: reason } = error as Error;
      if (reason !== this.problem) this.logger.log('warn', 'failed to load token issuer keys', { issuer: this.name, reason });
      this.problem = reason;
      if (this.keys !== null && isExpired(this.fetchedAtMs)) this.expire();
    }
  }

  private expire(): void {
    this.logger.log('error', 'the token issuer keys have expired, so tokens are refused until the keys can be loaded', {
      issuer: this.name,
    });
    this.keys = null;
    this.loaded = '';
    this.onChanged();
  }

  /** Switches to the given key set. Returns false if that key set is already in use. */
  private async use({ name, keys }: KeySet): Promise<boolean> {
    const { createLocalJWKSet } = await import('jose');
    const loaded = JSON.stringify([name, keys]);
    if (loaded === this.loaded) return false;
    this.keys = createLocalJWKSet({ keys });
    this.name = name;
    this.loaded = loaded;
    this.onChanged();
    return true;
  }

  /** Saves the keys to disk. A failed write is retried after the next load. */
  private async save(keySet: KeySet): Promise<void> {
    const { saved } = this.issuer;
    if (saved === null) return;
    try {
      await (this.written === this.loaded ? saved.confirm() : saved.write(keySet));
      this.written = this.loaded;
    } catch (error) {
      this.written = '';
      this.logger.log('warn', 'failed to save token issuer keys', { file: saved.file, reason: (error as Error).message });
    }
  }

  /**
   * Loads the keys that were saved on disk. The issuer may have revoked these keys since, so they are used only if the first attempt to
   * fetch current keys fails.
   */
  private async restore(): Promise<void> {
    const { saved } = this.issuer;
    if (saved === null || this.keys !== null) return;
    try {
      const keySet = await saved.read();
      if (keySet === null) return;
      if (isExpired(keySet.fetchedAtMs)) return this.expire();
      this.fetchedAtMs = keySet.fetchedAtMs;
      await this.use(keySet);
      this.logger.log('warn', 'using saved token issuer keys until the issuer is reachable', { issuer: keySet.name, file: saved.file });
    } catch (error) {
      this.logger.log('warn', 'failed to read saved token issuer keys', { file: saved.file, reason: (error as Error).message });
    }
  }
}

/** A time in the future counts too, so that a corrected clock cannot keep keys in use for ever. */
function isExpired(fetchedAtMs: number): boolean {
  return Math.abs(Date.now() - fetchedAtMs) > KEYS_AGE_MAX_MS;
}
