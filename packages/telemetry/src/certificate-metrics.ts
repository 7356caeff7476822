import { Gauge, type Registry } from 'prom-client';

export interface CertificateExpiry {
  readonly certificate: 'client' | 'peer';
  readonly endMs: number;
}

/**
 * Registers the certificate expiry gauge. `ends` is called on each scrape to get the expiry times. No time series is exported for a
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
}
