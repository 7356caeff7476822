import type { X509Certificate } from 'node:crypto';
import { hasSigned, parseCertificates } from '../configuration/pem';
import type { Tls } from '../configuration/tls';

const dayMs = 86_400_000;
/** The maximum value of a Date. */
const NEVER_MS = 8.64e15;

/** The validity of one certificate. */
export interface Validity {
  readonly endMs: number;
  readonly lifetimeMs: number;
}

/**
 * Returns the validity of the certificate that expires first in the chain. The chain includes the issuing CA if that CA is in the CA
 * bundle, as it is for peer certificates. If the bundle has several certificates of the issuing CA, the one that expires last is used.
 */
export function chainValidity({ cert, ca }: Tls): Validity {
  const chain = parseCertificates(cert);
  const top = chain[chain.length - 1];
  const authorities = ca === null || top === undefined ? [] : parseCertificates(ca).filter((each) => hasSigned(each, top));
  const byEnd = (one: Validity, other: Validity): number => one.endMs - other.endMs;
  const authority = authorities.map(validityOf).sort(byEnd).slice(-1);
  return [...chain.map(validityOf), ...authority].sort(byEnd)[0] ?? { endMs: NEVER_MS, lifetimeMs: NEVER_MS };
}

type Dates = Pick<X509Certificate, 'validFrom' | 'validTo'>;

export function validityOf({ validFrom, validTo }: Dates): Validity {
  const parsedMs = Date.parse(validTo);
  const endMs = Number.isNaN(parsedMs) ? NEVER_MS : parsedMs;
  return { endMs, lifetimeMs: endMs - (Date.parse(validFrom) || 0) };
}

/** Returns the reason why the certificate is not currently valid, or null if it is valid. */
export function whyNotValid({ validFrom, validTo }: Dates, nowMs: number): string | null {
  if (Date.parse(validFrom) > nowMs) return `is not valid until ${timeText(Date.parse(validFrom))}`;
  return Date.parse(validTo) <= nowMs ? `expired at ${timeText(Date.parse(validTo))}` : null;
}

export function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

/**
 * Returns true if a renewal is overdue. Automatic renewals usually happen when a third of the lifetime remains, so they never trigger this.
 * The alerts in deploy/prometheus/rules.yaml use the same thresholds as this function and the next.
 */
export function expiresSoon(validity: Validity, nowMs: number): boolean {
  return nowMs > renewalMsOf(validity);
}

/** Returns the certificates, with the one whose renewal is due first at the front. */
export function byRenewal<T extends Validity>(certificates: readonly T[]): T[] {
  return certificates.toSorted((one, other) => renewalMsOf(one) - renewalMsOf(other));
}

function renewalMsOf({ endMs, lifetimeMs }: Validity): number {
  return endMs - Math.min(21 * dayMs, lifetimeMs / 4);
}

export function expiresImminently({ endMs, lifetimeMs }: Validity, nowMs: number): boolean {
  return endMs - nowMs < Math.min(dayMs, lifetimeMs / 10);
}

/** Formats a certificate's expiry for `/readyz?verbose`. */
export function formatExpiry(validity: Validity, nowMs: number): string {
  const { endMs } = validity;
  if (endMs <= nowMs) return `warning: expired at ${timeText(endMs)} (${formatDuration(nowMs - endMs)} ago), so new connections fail`;
  const valid = `ok: valid until ${timeText(endMs)} (${formatDuration(endMs - nowMs)})`;
  return expiresSoon(validity, nowMs) ? `${valid}, warning: expires soon` : valid;
}

/** Formats a duration in whole days, hours or minutes. */
function formatDuration(ms: number): string {
  const [unit, unitMs] = ms >= dayMs ? ['day', dayMs] : ms >= 3_600_000 ? ['hour', 3_600_000] : ['minute', 60_000];
  const count = Math.floor(ms / unitMs);
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
}
