import { readFile, stat } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '../telemetry';
import { ConfigurationError } from '../configuration/configuration-error';
import { parseCertificates, isTruncated } from '../configuration/pem';
import { unreadableFileError } from '../configuration/file-errors';
import { pemOf, validateTls, type Tls, type TlsOrigin } from '../configuration/tls';
import { validateAuthorities } from '../configuration/tls-mistakes';
import { chainValidity, timeText, whyNotValid, type Validity } from './certificate-expiry';
import { handshakeError } from './certificate-use';

/**
 * Interval at which rejected certificate files are validated again. Validation is repeated because a certificate that is not yet valid
 * becomes valid later. Each validation takes about 10 ms.
 */
const revalidateMs = 60_000;

/** The contents of the certificate, key and CA files, as read by one poll. */
interface Contents {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer | null;
}

/**
 * The client or peer certificates, reloaded when their files change.
 * Files are compared by content, because Kubernetes swaps a symlink and other tools write one file at a time. A change takes effect after
 * two polls see the same content and validation succeeds. Until then, the old certificates stay in use.
 */
export class ReloadingTls implements Tls {
  /** The validity of the certificate that expires first in the chain. */
  validity: Validity;
  /** The changed content or read error from the last poll, or null if the files match the certificates in use. */
  private changed: Contents | ConfigurationError | null = null;
  /** Why the current content of the files is not in use, or an empty string. */
  lastRejection = '';
  /** The certificates of the other port. */
  other: Tls | null = null;
  /** The time at which the changed files last failed validation. */
  private refusedMs = -Infinity;

  constructor(
    readonly side: 'client' | 'peer',
    private current: Tls,
    private readonly logger: Logger,
    /** The host that other replicas dial, for the peer certificate. */
    private readonly host?: string,
  ) {
    this.validity = chainValidity(current);
  }

  get origin(): TlsOrigin | undefined {
    return this.current.origin;
  }

  get cert(): Buffer {
    return this.current.cert;
  }

  get key(): Buffer {
    return this.current.key;
  }

  get ca(): Buffer | null {
    return this.current.ca;
  }

  /** Polls the certificate files. Returns true if they have just changed and should be polled again soon. */
  async poll(nowMs: number): Promise<boolean> {
    const { origin } = this.current;
    if (origin === undefined) return false;
    const found = await contentsOf(origin);
    const { cert, key, ca } = this.current;
    if (found === null || isDeepStrictEqual(found, { cert, key, ca })) {
      this.changed = null;
      this.lastRejection = '';
      return false;
    }
    const isStable = isDeepStrictEqual(found, this.changed);
    this.changed = found;
    if (!isStable) this.refusedMs = -Infinity;
    else if (nowMs - this.refusedMs >= revalidateMs) await this.tryReload(origin, found, nowMs);
    return !isStable;
  }

  private async tryReload(origin: TlsOrigin, found: Contents | ConfigurationError, nowMs: number): Promise<void> {
    try {
      if (found instanceof ConfigurationError) throw found;
      const renewed = this.validate(origin, found, nowMs);
      if (this.side === 'peer') await this.validateForPeers(origin, renewed);
      const changed = (['cert', 'key', 'ca'] as const).filter((each) => !isDeepStrictEqual(found[each], this.current[each]));
      this.validity = chainValidity(renewed);
      this.current = renewed;
      this.changed = null;
      this.lastRejection = '';
      const flags = changed.map((each) => `--${origin.name}-${each}`).join(', ');
      this.logger.log('info', `reloaded the ${this.side} certificates`, { changed: flags, validUntil: timeText(this.validity.endMs) });
    } catch (error) {
      this.refusedMs = nowMs;
      // Do not log OpenSSL's message, which could quote the file's content.
      const lastRejection = error instanceof ConfigurationError ? error.message : `--${origin.name}-cert: the files are invalid.`;
      if (lastRejection === this.lastRejection) return;
      this.lastRejection = lastRejection;
      this.logger.log('warn', `failed to reload the ${this.side} certificates; keeping the previous ones`, { reason: lastRejection });
    }
  }

  /**
   * Validates changed certificate files. The checks are stricter than at startup, because the new certificates would replace working ones.
   */
  private validate(origin: TlsOrigin, { cert, key, ca }: Contents, nowMs: number): Tls {
    const { name, files } = origin;
    for (const [flag, pem] of Object.entries({ cert, key, ca })) {
      if (pem !== null && isTruncated(pem)) {
        throw new ConfigurationError(`--${name}-${flag}: '${files[flag as keyof Contents]}' is truncated: it ends inside a PEM block.`);
      }
    }
    const renewed = validateTls(origin, cert, key, ca);
    const otherCa = this.other?.ca ?? null;
    if (this.side === 'client') validateAuthorities(ca, otherCa);
    else validateAuthorities(otherCa, ca);
    const [own] = parseCertificates(cert);
    const reason = own === undefined || cert.equals(this.current.cert) ? null : whyNotValid(own, nowMs);
    if (reason !== null) throw new ConfigurationError(`--${name}-cert: the certificate in '${files.cert}' ${reason}.`);
    return renewed;
  }

  /** Files that fail this check are accepted if the current ones fail too, as they do if the CA file lists only the other replicas' CAs. */
  private async validateForPeers({ name, files }: TlsOrigin, renewed: Tls): Promise<void> {
    const code = await handshakeError(renewed, this.host);
    if (code === null || (await handshakeError(this.current, this.host)) !== null) return;
    const remedy =
      code === 'ERR_TLS_CERT_ALTNAME_INVALID'
        ? `It must have the name ${this.host}`
        : `Its CA must be valid, and be in '${files.ca}'. To rotate a CA, list both CAs there on all replicas first`;
    throw new ConfigurationError(`--${name}-cert: other replicas would reject the certificate in '${files.cert}' (${code}). ${remedy}.`);
  }
}

/**
 * Reads the certificate, key and CA files. Returns null if any of them is not a regular file. For example, a pipe from `<(command)` can be
 * read only once.
 */
async function contentsOf({ name, files }: TlsOrigin): Promise<Contents | ConfigurationError | null> {
  const contents: { cert: Buffer; key: Buffer; ca: Buffer | null } = { cert: Buffer.alloc(0), key: Buffer.alloc(0), ca: null };
  for (const each of ['cert', 'key', 'ca'] as const) {
    const file = files[each];
    if (file === '') continue;
    try {
      if (!(await stat(file)).isFile()) return null;
      contents[each] = pemOf(`--${name}-${each}`, file, await readFile(file));
    } catch (error) {
      return unreadableFileError(`--${name}-${each}`, file, error);
    }
  }
  return contents;
}
