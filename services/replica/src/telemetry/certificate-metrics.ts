import { Gauge, type Registry } from 'prom-client';

export interface CertificateExpiry {
  readonly certificate: 'client' | 'peer';
  readonly endMs: number;
  readonly lifetimeMs: number;
}

/**
 * Registers the certificate expiry and lifetime gauges. `ends` returns the replica's own certificates, and `ofClients` at most one of its
 * clients'. No time series is exported for a certificate that does not exist, because a value of 0 would trigger the expiry alert.
 */
export function declareCertificateExpiry(
  registry: Registry,
  ends: () => readonly CertificateExpiry[],
  ofClients: () => readonly CertificateExpiry[] = () => [],
): void {
  const declare = (name: string, help: string, list: typeof ends, field: 'endMs' | 'lifetimeMs'): void => {
    const gauge: Gauge<'certificate'> = new Gauge({
      name,
      help,
      labelNames: ['certificate'],
      registers: [registry],
      collect: () => {
        gauge.reset();
        for (const each of list()) gauge.set({ certificate: each.certificate }, each[field] / 1_000);
      },
    });
  };
  declare(
    'grove_certificate_expiry_timestamp_seconds',
    "Earliest expiry time in this replica's certificate chain, as a Unix timestamp in seconds, by `certificate` (client or peer).",
    ends,
    'endMs',
  );
  declare(
    'grove_certificate_lifetime_seconds',
    "Total validity period of the certificate that expires first in this replica's chain, in seconds, by `certificate`.",
    ends,
    'lifetimeMs',
  );
  declare(
    'grove_caller_certificate_expiry_timestamp_seconds',
    "Expiry time of the certificate that must be renewed first among this replica's clients, as a Unix timestamp in seconds. It covers the clients that are connected or have made a call within 10 minutes, if their certificate lasts at least a week.",
    ofClients,
    'endMs',
  );
  declare(
    'grove_caller_certificate_lifetime_seconds',
    'Total validity period of the certificate in grove_caller_certificate_expiry_timestamp_seconds, in seconds.',
    ofClients,
    'lifetimeMs',
  );
}
