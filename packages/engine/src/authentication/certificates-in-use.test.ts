import { CertificatesInUse } from './certificates-in-use';

const certificate = (identity: string) => ({ fingerprint: identity, identity, endMs: 0, lifetimeMs: 1e10 });

test('a certificate is in use while its client is connected, and for ten minutes after its last call', () => {
  const inUse = new CertificatesInUse();
  for (const name of ['unary', 'stream']) inUse.record(certificate(name), 0);
  const connected = [{ identities: [], certificate: certificate('stream') }];
  const names = (callers: typeof connected, minutes: number): string[] =>
    inUse.list(callers, minutes * 60_000).map(({ identity }) => identity);
  expect([names(connected, 9), names(connected, 1_000), names([], 1_009), names([], 1_011)]).toEqual([
    ['unary', 'stream'],
    ['stream'],
    ['stream'],
    [],
  ]);
});
