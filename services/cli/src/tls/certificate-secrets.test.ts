import { X509Certificate } from 'node:crypto';
import { refreshSecrets, type Secret, type SecretPlan } from './certificate-secrets';
import { DAY_MS } from './certificates';

const plan: SecretPlan = { side: 'peer', secret: 'tls', authoritySecrets: ['ca', 'copy'], names: ['grove-0.grove-peers'], days: 90 };

describe("the certificates in an installation's Secrets", () => {
  let secrets: Record<string, Pick<Secret, 'data' | 'annotations'>>;
  let nowMs: number;
  beforeEach(() => {
    secrets = {};
    nowMs = Date.now();
    jest.spyOn(Date, 'now').mockImplementation(() => nowMs);
  });
  afterEach(() => jest.restoreAllMocks());

  function read(name: string): Promise<Secret> {
    const { data = {}, annotations = {} } = secrets[name] ?? {};
    const update: Secret['update'] = (newData, newAnnotations) => {
      secrets[name] = { data: { ...data, ...newData }, annotations: { ...annotations, ...newAnnotations } };
      return Promise.resolve();
    };
    return Promise.resolve({ data, annotations, update });
  }
  const stored = (key: string): X509Certificate => new X509Certificate(secrets['tls']?.data[key] ?? '');
  const daysLeft = (key: string): number => Math.round((Date.parse(stored(key).validTo) - nowMs) / DAY_MS);
  const isIssuedBy = (ca: X509Certificate): boolean => stored('tls.crt').checkIssued(ca) && stored('tls.crt').verify(ca.publicKey);

  it('are renewed after half of their lifetime, and not before', async () => {
    await refreshSecrets(plan, read);
    expect(Object.keys(secrets['tls']?.data ?? {})).toEqual(['tls.crt', 'tls.key', 'ca.crt']);
    nowMs += 44 * DAY_MS;
    expect(await refreshSecrets(plan, read)).toBeNull();
    nowMs += 2 * DAY_MS;
    await refreshSecrets(plan, read);
    expect([daysLeft('tls.crt'), daysLeft('ca.crt')]).toEqual([90, 3_650 - 46]);
  });

  it.each([1_826, 4_000])('get a renewed CA after %i days, and the first CA certificate still verifies them', async (days) => {
    await refreshSecrets(plan, read);
    const first = stored('ca.crt');
    nowMs += days * DAY_MS;
    await refreshSecrets(plan, read);
    expect([daysLeft('tls.crt'), daysLeft('ca.crt')]).toEqual([90, 3_650]);
    expect([stored('ca.crt').ca, isIssuedBy(first), isIssuedBy(stored('ca.crt'))]).toEqual([true, true, true]);
  });

  it('follow a change of the names or the lifetime', async () => {
    await refreshSecrets(plan, read);
    await refreshSecrets({ ...plan, names: ['other'], days: 10 }, read);
    expect([stored('tls.crt').subjectAltName, daysLeft('tls.crt')]).toEqual(['DNS:other', 10]);
  });

  it.each(plan.authoritySecrets)('keep their CA if the Secret %s is erased', async (name) => {
    await refreshSecrets(plan, read);
    const before = structuredClone(secrets);
    secrets[name] = { data: {}, annotations: {} };
    expect(await refreshSecrets(plan, read)).toBeNull();
    expect(secrets).toEqual(before);
  });

  it('follow a CA that replaces the one in the first Secret', async () => {
    await refreshSecrets({ ...plan, authoritySecrets: ['copy'] }, read);
    await refreshSecrets({ ...plan, secret: 'other', authoritySecrets: ['ca'] }, read);
    const replacement = secrets['ca']?.data;
    await refreshSecrets(plan, read);
    expect([secrets['copy']?.data, secrets['tls']?.data['ca.crt']]).toEqual([replacement, replacement?.['peer.crt']]);
  });

  it('are replaced together with a lost CA', async () => {
    await refreshSecrets(plan, read);
    const first = stored('ca.crt');
    delete secrets['ca'];
    delete secrets['copy'];
    await refreshSecrets(plan, read);
    expect([isIssuedBy(first), isIssuedBy(stored('ca.crt'))]).toEqual([false, true]);
  });

  it('never replace the certificate of another issuer', async () => {
    const own = { tls: { data: { 'tls.crt': 'own' }, annotations: {} } };
    secrets = { ...own };
    await expect(refreshSecrets(plan, read)).rejects.toThrow('tls.mode=secrets');
    expect(secrets).toEqual(own);
  });
});
