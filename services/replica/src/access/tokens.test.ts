import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import type { TokenClaims, Verdict } from '@grove/engine';
import { isSafeSource, parseKeySet } from '../configuration/access';
import { TestAuthority, writeTempFiles } from '../testing/certificates.testkit';
import { TestSigner } from '../testing/signer.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { IssuerKeys, KEYS_AGE_MAX_MS } from './issuer-keys';
import { SavedKeys } from './saved-keys';
import { TokenVerifier } from './tokens';

const signer = new TestSigner('https://login.example');
const files = writeTempFiles({ keys: signer.keySet });
const oidc = { issuer: signer.issuer, keysFile: files.file('keys'), nameClaim: 'email', groupsClaim: 'groups' };
const tokens = new TokenVerifier({ audience: 'grove', oidc, kubernetes: null }, new SilentLogger());
const check = (token: string, verifier = tokens) =>
  new Promise<Verdict<TokenClaims>>((resolve) => verifier.check(Buffer.from(token), '', resolve));
const email = 'ann@example.org';

afterAll(() => {
  tokens.stop();
  files.remove();
});

test.each([
  ['audience (aud) does not match', signer.token({ email, aud: 'other' })],
  ['issuer (iss) is not trusted', signer.token({ email, iss: 'https://other.example' })],
  ['exp claim', signer.token({ email, exp: undefined })],
  ['nbf claim', signer.token({ email, nbf: Date.now() / 1000 + 600 })],
  ['has expired', signer.token({ email, exp: 1 })],
  ['not a valid name', signer.token({ email: 'ann\nsuper:' })],
  ['not a list of names', signer.token({ email, groups: ['a\nrole:admin'] })],
  ['not verified', signer.token({ email, email_verified: false })],
  ['public-key algorithm', signer.token({ email }, { alg: 'none' }).replace(/[^.]*$/, '')],
  ['public-key algorithm', signer.token({ email }, { alg: 'HS256' })],
  ['maximum size', 'x'.repeat(40_000)],
])('rejects a token with the reason: %s', async (words, token) => {
  expect(await check(token)).toEqual({ type: 'refused', reason: expect.stringContaining(words) as string });
});

test('accepts a new key on first use, rejects a revoked key, and ignores an invalid key file', async () => {
  const old = signer.token({ email, groups: 'dev' });
  expect(await check(old)).toMatchObject({ verified: { identities: [`oidc:${email}`, 'group:dev'] } });
  const next = new TestSigner(signer.issuer, signer.kid);
  writeFileSync(files.file('keys'), `\ufeff${next.keySet}\r\n`, 'utf16le');
  expect((await check(next.token({ email }))).type).toBe('valid');
  expect((await check(old)).type).toBe('refused');
  writeFileSync(files.file('keys'), '{"keys":');
  expect((await check(old)).type).toBe('unavailable');
  expect((await check(next.token({ email }))).type).toBe('valid');
}, 20_000);

test("accepts a service account's token under any issuer name, but only with the API server's signature", async () => {
  const [authority, cluster] = [new TestAuthority('CN=kubernetes'), new TestSigner('https://kubernetes.default.svc')];
  const account = writeTempFiles({ token: 'of-the-pod', 'ca.crt': authority.cert });
  const api = createServer(authority.issue('CN=api', authority.cert), ({ url }, response) =>
    response.end(url === '/openid/v1/jwks' ? cluster.keySet : JSON.stringify({ issuer: cluster.issuer })),
  );
  await new Promise<void>((resolve) => api.listen(0, '127.0.0.1', resolve));
  const kubernetes = { url: `https://127.0.0.1:${(api.address() as AddressInfo).port}`, accountDir: dirname(account.file('token')) };
  const verifier = new TokenVerifier({ audience: 'grove', oidc, kubernetes }, new SilentLogger());
  const claims = { iss: 'https://second.example', sub: 'system:serviceaccount:shop:cart' };
  try {
    expect(await check(cluster.token(claims), verifier)).toMatchObject({ verified: { identities: ['k8s:shop/cart', 'k8s:shop/*'] } });
    for (const [words, token] of [
      ['signature', signer.token(claims)],
      ['audience', cluster.token({ ...claims, aud: 'other' })],
      ['issuer (iss) is not trusted', cluster.token({ ...claims, sub: 'ann' })],
    ] as const)
      expect(await check(token, verifier)).toEqual({ type: 'refused', reason: expect.stringContaining(words) as string });
  } finally {
    verifier.stop();
    api.close().closeAllConnections();
    account.remove();
  }
}, 20_000);

test('the keys of an unreachable issuer expire, in memory and on disk, and return with the issuer', async () => {
  let isReachable = true;
  const keySet = { name: signer.issuer, keys: parseKeySet(Buffer.from(signer.keySet)) };
  const issuer = {
    name: signer.issuer,
    refreshMs: 60_000,
    saved: new SavedKeys(dirname(files.file('keys')), 'oidc', signer.issuer),
    load: () => (isReachable ? Promise.resolve(keySet) : Promise.reject(new Error('unreachable'))),
    mayHaveIssued: () => false,
    identitiesOf: () => [],
  };
  const onChanged = jest.fn();
  const start = async (): Promise<IssuerKeys> => {
    const keys = new IssuerKeys(issuer, new SilentLogger(), onChanged);
    keys.stop();
    await keys.initialized;
    return keys;
  };
  const running = await start();
  isReachable = false;
  expect((await start()).keys).not.toBeNull();
  const now = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + KEYS_AGE_MAX_MS + 60_000);
  try {
    expect((await start()).keys).toBeNull();
    onChanged.mockClear();
    await running.refresh();
    expect([running.keys, onChanged.mock.calls.length]).toEqual([null, 1]);
    isReachable = true;
    await running.refresh();
    expect(running.keys).not.toBeNull();
  } finally {
    now.mockRestore();
  }
}, 20_000);

test('accepts only public keys, fetched over HTTPS or from loopback', () => {
  expect(() => parseKeySet(Buffer.from('{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}'))).toThrow('only public keys');
  expect(['https://a.example', 'http://127.0.0.1:1', 'http://a.example', 'http://127.0.0.1.example'].map(isSafeSource)).toEqual([
    true,
    true,
    false,
    false,
  ]);
});
