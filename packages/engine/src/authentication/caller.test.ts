import { ErrorCode } from '@grove/wire';
import { CallerIdentities, SUPER_IDENTITY } from './caller';

const noSuperuser = { superuserDigest: '', superuserX509: '' };
const bytes = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.charCodeAt(0));
const digest = (text: string) => ({ scheme: 'digest', credential: bytes(text) });

describe('caller identities', () => {
  // The expected hashes were computed with `printf user:password | openssl sha1 -binary | base64`.
  test.each([
    ['super:test', 'digest:super:D/InIHSb7yEEbrWz8b9l71RjZJU='],
    ['alice:secret', 'digest:alice:aYXlLOpEooaV1cRAvUL1fp9Qt7E='],
    ['a:', 'digest:a:faqErSBWcv9/lZW1ERCcDsnNQLg='],
    ['bob:with:colons', 'digest:bob:8aUnfNGKI8Dqt5dVwX6XWOY08h4='],
  ])('%s authenticates as %s, as in ZooKeeper', (credential, identity) => {
    expect(new CallerIdentities(noSuperuser).ofCredential(digest(credential))).toEqual({ ok: true, identities: [identity] });
  });

  test.each([
    ['an unsupported scheme', { scheme: 'ip', credential: bytes('127.0.0.1') }],
    ['the super scheme', { scheme: 'super', credential: bytes('') }],
    ['no colon', digest('alice')],
    ['no user', digest(':secret')],
    ['nothing', digest('')],
    ['no UTF-8', { scheme: 'digest', credential: Uint8Array.of(0xff, 0x3a, 0x61) }],
    ['a user too long for an identity', digest(`${'x'.repeat(989)}:secret`)],
    ['more than 1024 bytes', digest(`alice:${'x'.repeat(1019)}`)],
  ])('%s fails with AUTHFAILED, and the message does not contain the credential', (_description, credential) => {
    const result = new CallerIdentities(noSuperuser).ofCredential(credential);
    expect(result).toMatchObject({ ok: false, code: ErrorCode.AUTHFAILED });
    expect(JSON.stringify(result)).not.toMatch(/secret|alice|127/);
  });

  test('the longest allowed user name yields an identity of the maximum size', () => {
    const result = new CallerIdentities(noSuperuser).ofCredential(digest(`${'x'.repeat(988)}:secret`));
    expect(result.ok && result.identities[0]?.length).toBe(1024);
  });

  test("only the superuser's password or certificate adds the super identity", () => {
    const callers = new CallerIdentities({ superuserDigest: 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=', superuserX509: 'CN=root,O=Grove' });
    expect(callers.ofCredential(digest('super:test'))).toMatchObject({ identities: [expect.stringMatching(/^digest:/), SUPER_IDENTITY] });
    expect(callers.ofCredential(digest('super:tess'))).toMatchObject({ identities: [expect.stringMatching(/^digest:/)] });
    expect(callers.ofConnection({ identities: ['ip:10.0.0.1', 'x509:CN=root,O=Grove'] })).toContain(SUPER_IDENTITY);
    expect(callers.ofConnection({ identities: ['ip:10.0.0.1', 'x509:CN=root'] })).toEqual(['ip:10.0.0.1', 'x509:CN=root']);
    expect(callers.ofConnection(undefined)).toEqual([]);
  });

  test('nothing grants the super identity if no superuser is configured, and a connection cannot claim it', () => {
    const callers = new CallerIdentities(noSuperuser);
    expect(callers.ofConnection({ identities: [SUPER_IDENTITY, 'digest:a:b', 'x509:', 'ip:::1'] })).toEqual(['x509:', 'ip:::1']);
  });

  test('a call gets the deduplicated identities of its connection and credentials, and fails if any credential is invalid', () => {
    const callers = new CallerIdentities(noSuperuser);
    const caller = { identities: ['ip:::1'] };
    expect(callers.ofCall(caller)).toEqual({ ok: true, identities: ['ip:::1'] });
    expect(callers.ofCall(caller, [digest('super:test'), digest('super:test')])).toEqual({
      ok: true,
      identities: ['ip:::1', 'digest:super:D/InIHSb7yEEbrWz8b9l71RjZJU='],
    });
    expect(callers.ofCall(caller, [digest('super:test'), digest('x')])).toMatchObject({ ok: false, code: ErrorCode.AUTHFAILED });
    expect(
      callers.ofCall(
        caller,
        Array.from({ length: 65 }, () => digest('a:b')),
      ),
    ).toMatchObject({ code: ErrorCode.BADARGUMENTS });
  });
});
