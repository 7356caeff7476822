import { writeTempFiles } from '../testing/certificates.testkit';
import { TestSigner } from '../testing/signer.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { TokenVerifier } from './tokens';

const signer = new TestSigner('https://login.example');
const { keys } = JSON.parse(signer.keySet) as { keys: object[] };
const files = writeTempFiles({ once: signer.keySet, twice: JSON.stringify({ keys: [...keys, ...keys] }) });
afterAll(() => files.remove());
const valid = (...groups: string[]) => ({ verified: { identities: ['oidc:a@b', ...groups] } });
const omitted = { type: 'refused', reason: expect.stringContaining('omitted') as string };

test.each([
  ['distributed groups', 'once', 'groups', { _claim_names: { groups: 'src1' } }, omitted],
  ['hasgroups', 'once', 'groups', { hasgroups: true }, omitted],
  ['email_verified as a string', 'once', 'groups', { email_verified: 'true' }, valid()],
  ['a nested claim', 'once', 'realm_access.roles', { realm_access: { roles: ['dev'] } }, valid('group:dev')],
  ['a nested claim below an array', 'once', 'realm_access.roles', { realm_access: [{ roles: ['dev'] }] }, { type: 'refused' }],
  ['a missing nested claim', 'once', 'realm_access.roles', { realm_access: {} }, valid()],
  ['a key listed twice', 'twice', 'groups', {}, valid()],
] as const)('handles %s', async (_name, file, groupsClaim, claims, expected) => {
  const oidc = { issuer: signer.issuer, keysFile: files.file(file), nameClaim: 'email', groupsClaim };
  const tokens = new TokenVerifier({ audience: 'grove', oidc, kubernetes: null }, new SilentLogger());
  const verdict = await new Promise((resolve) => tokens.check(Buffer.from(signer.token({ email: 'a@b', ...claims })), '', resolve));
  tokens.stop();
  expect(verdict).toMatchObject(expected);
});
