import { createMetrics, declareCertificateExpiry } from '../telemetry';
import type { Tls } from '../configuration/tls';
import { TestAuthority } from '../testing/certificates.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { chainValidity, expiresImminently, expiresSoon } from './certificate-expiry';
import { CertificateManager } from './certificates';

const dayMs = 86_400_000;
const nowMs = Date.UTC(2026, 11, 23, 6);
const until = (days: number): { from: Date; until: Date } => ({ from: new Date(0), until: new Date(nowMs + days * dayMs) });

const chainExpiryMs = (tls: Tls): number => chainValidity(tls).endMs;

describe('certificate expiry', () => {
  const peers = new TestAuthority('CN=Replicas', until(100));
  const clients = new TestAuthority('CN=Clients', until(3_000));

  test.each([
    [9, 'ok: valid until 2027-01-01T06:00:00Z (9 days), warning: expires soon'],
    [21, 'ok: valid until 2027-01-13T06:00:00Z (21 days)'],
    [0.25, 'ok: valid until 2026-12-23T12:00:00Z (6 hours), warning: expires soon'],
    [0, 'warning: expired at 2026-12-23T06:00:00Z (0 minutes ago), so new connections fail'],
    [-1.5, 'warning: expired at 2026-12-21T18:00:00Z (1 day ago), so new connections fail'],
  ])('the expiry status is reported with %d days left', (days, expected) => {
    const tls = clients.issue('CN=server', clients.cert, until(days));
    const certificates = new CertificateManager(tls, null, new SilentLogger(), () => nowMs);
    expect(certificates.lines()).toEqual([`[+]client certificate ${expected}`]);
  });

  test.each([
    [24, 8, false, false],
    [24, 5, true, false],
    [24, 2, true, true],
    [90 * 24, 22 * 24, false, false],
    [90 * 24, 20 * 24, true, false],
    [90 * 24, 23, true, true],
  ])('a certificate for %d hours with %d hours left: warning %s, critical %s', (lifetime, left, isSoon, isImminent) => {
    const [from, end] = [left - lifetime, left].map((hours) => new Date(nowMs + hours * 3_600_000)) as [Date, Date];
    const validity = chainValidity(clients.issue('CN=server', clients.cert, { from, until: end }));
    expect([expiresSoon(validity, nowMs), expiresImminently(validity, nowMs)]).toEqual([isSoon, isImminent]);
  });

  test('a chain expires with its earliest-expiring certificate, and a renewed CA counts with its newest certificate', () => {
    const own = peers.issue('CN=replica', peers.cert, until(500));
    expect(chainExpiryMs(own)).toBe(nowMs + 100 * dayMs);
    expect(chainExpiryMs({ ...own, ca: clients.cert })).toBe(nowMs + 500 * dayMs);
    expect(chainExpiryMs({ ...own, ca: Buffer.concat([clients.cert, peers.cert, peers.reissue(until(900))]) })).toBe(nowMs + 500 * dayMs);
    expect(chainExpiryMs({ cert: Buffer.concat([own.cert, peers.cert]), key: own.key, ca: null })).toBe(nowMs + 100 * dayMs);
  });

  test('the expiry metric has one series per configured certificate', async () => {
    const peer = peers.issue('CN=replica', peers.cert, until(30));
    for (const [client, expected] of [
      [null, ['peer']],
      [clients.issue('CN=server', clients.cert, until(40)), ['client', 'peer']],
    ] as const) {
      const certificates = new CertificateManager(client, peer, new SilentLogger());
      const metrics = createMetrics(() => null);
      declareCertificateExpiry(metrics.registry, () => certificates.ends());
      const text = await metrics.registry.metrics();
      metrics.stop();
      const found = [...text.matchAll(/^grove_certificate_expiry_timestamp_seconds\{certificate="(\w+)"\} (\d+)$/gm)];
      expect(found.map(([, name]) => name)).toEqual(expected);
      expect(text).toContain(`grove_certificate_lifetime_seconds{certificate="peer"} ${nowMs / 1_000 + 30 * 86_400}`);
      expect(found.at(-1)?.[2]).toBe(String(nowMs / 1_000 + 30 * 86_400));
    }
  });

  test('a warning is logged daily before expiry, immediately on expiry and hourly afterwards', () => {
    jest.useFakeTimers({ now: nowMs, doNotFake: ['setImmediate', 'nextTick'] });
    const logger = new SilentLogger();
    const certificates = new CertificateManager(null, peers.issue('CN=replica', peers.cert, until(23.5)), logger);
    try {
      certificates.start();
      const hours: string[] = [];
      for (let hour = 0; hour < 24 * 25; hour += 1) {
        jest.setSystemTime(nowMs + hour * 3_600_000);
        certificates.logExpiryWarnings();
        for (const { level } of logger.lines.splice(0)) hours.push(`${level} ${hour}`);
      }
      const days = Array.from({ length: 21 }, (_, day) => `warn ${24 * 2.5 + 1 + 24 * day}`);
      const after = Array.from({ length: 36 }, (_, hour) => `error ${24 * 23.5 + hour}`);
      expect(hours).toEqual([...days, ...after]);
    } finally {
      certificates.stop();
      jest.useRealTimers();
    }
  });
});
