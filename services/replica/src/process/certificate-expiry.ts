import type { X509Certificate } from 'node:crypto';
import { parseCertificates } from '../configuration/pem';
import type { Tls } from '../configuration/tls';

const dayMs = 86_400_000;
/** How long before a certificate expires the replica starts to warn about it. */
const warningMs = 21 * dayMs;
/** The maximum value of a Date. */
const NEVER_MS = 8.64e15;

/**
 * Returns the earliest expiry time in the certificate chain. The chain includes the issuing CA if that CA is in the CA bundle, as it is for
 * peer certificates. If the bundle has several certificates of the issuing CA, the one that expires last is used.
 */
export function chainExpiryMs({ cert, ca }: Tls): number {
  const chain = parseCertificates(cert);
  const top = chain[chain.length - 1];
  const authorities = ca === null || top === undefined ? [] : parseCertificates(ca).filter((each) => hasSigned(each, top));
  const ends = chain.map(expiryMs);
  if (authorities.length > 0) ends.push(Math.max(...authorities.map(expiryMs)));
  return Math.min(...ends);
}

function hasSigned(authority: X509Certificate, certificate: X509Certificate): boolean {
  try {
    return certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
  } catch {
    // This Node.js version does not support the key type.
    return false;
  }
}

function expiryMs({ validTo }: X509Certificate): number {
  const ms = Date.parse(validTo);
  return Number.isNaN(ms) ? NEVER_MS : ms;
}

/** Returns the reason why the certificate is not currently valid, or null if it is valid. */
export function whyNotValid({ validFrom, validTo }: X509Certificate, nowMs: number): string | null {
  if (Date.parse(validFrom) > nowMs) return `is not valid until ${timeText(Date.parse(validFrom))}`;
  return Date.parse(validTo) <= nowMs ? `expired at ${timeText(Date.parse(validTo))}` : null;
}

export function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

export function expiresSoon(endMs: number, nowMs: number): boolean {
  return endMs - nowMs < warningMs;
}

/** Formats a certificate's expiry for `/readyz?verbose`. */
export function formatExpiry(endMs: number, nowMs: number): string {
  if (endMs <= nowMs) return `warning: expired at ${timeText(endMs)} (${formatDuration(nowMs - endMs)} ago), so new connections fail`;
  const valid = `ok: valid until ${timeText(endMs)} (${formatDuration(endMs - nowMs)})`;
  return expiresSoon(endMs, nowMs) ? `${valid}, warning: expires in less than 21 days` : valid;
}

/** Formats a duration in whole days, hours or minutes. */
function formatDuration(ms: number): string {
  const [unit, unitMs] = ms >= dayMs ? ['day', dayMs] : ms >= 3_600_000 ? ['hour', 3_600_000] : ['minute', 60_000];
  const count = Math.floor(ms / unitMs);
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
}
