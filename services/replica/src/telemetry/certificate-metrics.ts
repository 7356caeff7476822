import { Gauge, type Registry } from 'prom-client';

export interface CertificateExpiry {
  readonly certificate: 'client' | 'peer';
  readonly endMs: number;
  readonly lifetimeMs: number;
}

/**
 * Registers the certificate expiry and lifetime gauges. `ends` is called on each scrape to get the expiry times. No time series is exported for a
 * certificate that is not configured, because a value of 0 would trigger the expiry alert.
 */
export function declareCertificateExpiry(registry: Registry, ends: () => readonly CertificateExpiry[]): void {
  const gauge: Gauge<'certificate'> = new Gauge({
    name: 'grove_certificate_expiry_timestamp_seconds',
    help: "Earliest expiry time in this replica's certificate chain, as a Unix timestamp in seconds, by `certificate` (client or peer).",
    labelNames: ['certificate'],
    registers: [registry],
    collect: () => {
      for (const { certificate, endMs } of ends()) gauge.set({ certificate }, endMs / 1_000);
    },
  });
  const lifetime: Gauge<'certificate'> = new Gauge({
    name: 'grove_certificate_lifetime_seconds',
    help: "Total validity period of the certificate that expires first in this replica's chain, in seconds, by `certificate`.",
    labelNames: ['certificate'],
    registers: [registry],
    collect: () => {
      for (const { certificate, lifetimeMs } of ends()) lifetime.set({ certificate }, lifetimeMs / 1_000);
    },
  });
}
