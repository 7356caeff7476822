import type { Caller, ClientCertificate } from '../api';

/** A certificate counts as in use for this long after its last call, so that a client that only makes unary calls is not missed. */
const KEPT_MS = 600_000;
const KEPT_MAX = 10_000;
/** Shorter-lived certificates are renewed automatically, and a connection usually outlasts the one with which it was opened. */
const LIFETIME_MS_MIN = 7 * 86_400_000;

/** Remembers the client certificates of recent calls, so that their expiry can be reported in time. */
export class CertificatesInUse {
  private readonly recent = new Map<string, { readonly certificate: ClientCertificate; usedMs: number }>();

  record(certificate: ClientCertificate, nowMs: number): void {
    const known = this.recent.get(certificate.fingerprint);
    if (known !== undefined) known.usedMs = nowMs;
    else if (certificate.lifetimeMs >= LIFETIME_MS_MIN) {
      // The clients that remain are recorded again at their next call.
      if (this.recent.size >= KEPT_MAX) this.recent.clear();
      this.recent.set(certificate.fingerprint, { certificate, usedMs: nowMs });
    }
  }

  /** `connected` are the callers of the open streams. */
  list(connected: Iterable<Caller | undefined>, nowMs: number): ClientCertificate[] {
    for (const caller of connected) if (caller?.certificate !== undefined) this.record(caller.certificate, nowMs);
    for (const [fingerprint, { usedMs }] of this.recent) if (nowMs - usedMs > KEPT_MS) this.recent.delete(fingerprint);
    return [...this.recent.values()].map(({ certificate }) => certificate);
  }
}
