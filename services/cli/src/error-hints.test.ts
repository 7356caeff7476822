import { ErrorCode, GroveError } from '@grove/typescript';
import type { ProbedReplica } from '@grove/diagnosis';
import { requireSuperuser } from './commands/diagnosis/check';
import { formatError } from './errors/cli-error';

test.each([
  ['unable to verify the first certificate', '--tls-ca'],
  ['self-signed certificate in certificate chain', '--tls-ca'],
  ["Hostname/IP does not match certificate's altnames", '--tls-server-name'],
  ['connect ECONNREFUSED', 'grove start'],
])('the hint for the connection error %j names %s', (message, remedy) => {
  expect(formatError(new GroveError(ErrorCode.CONNECTIONLOSS, '', message))).toContain(remedy);
});

test.each<[keyof typeof ErrorCode, string]>([
  ['BADARGUMENTS', 'replica 3 does not support feature level 5; upgrade it first'],
  ['BADVERSION', 'version mismatch: the current membership version is 7'],
  ['THROTTLEDOP', 'the disk is nearly full (replica 1): writes that add data are rejected; delete data, or free up disk space'],
  ['NONODE', 'the znode did not exist at zxid 5'],
  ['NOTREADONLY', 'the import has not finished'],
  ['AUTHFAILED', 'token authentication is not configured on this replica; set --token-issuer or --token-kubernetes'],
  ['SESSIONEXPIRED', 'the session was closed'],
  ['COMPACTED', 'this replica does not retain zxid 5; query another replica'],
  ['CONNECTIONLOSS', 'this replica is no longer a member of the cluster; use another replica'],
])('%s: %s gets no hint of another cause', (name, detail) => {
  expect(formatError(new GroveError(ErrorCode[name], '', detail))).toBe(`${name}: ${detail}`);
});

test('a refusal distinguishes a wrong superuser credential from a missing one', () => {
  const probed: ProbedReplica[] = [
    {
      endpoint: '127.0.0.1:7411',
      replica: 1,
      status: null,
      examination: null,
      clockAheadMs: null,
      silence: { kind: 'refuses', reason: 'denied' },
    },
  ];
  expect(() => requireSuperuser({ auth: [], connection: {} }, probed)).toThrow('denied; authenticate with --tls-cert, --token-file');
  const connection = { tls: { certFile: 'client.crt', keyFile: 'client.key' } };
  expect(() => requireSuperuser({ auth: [], connection }, probed)).toThrow("not accepted as the superuser's");
  expect(() => requireSuperuser({ auth: [{ scheme: 'digest', credential: 'admin:wrong' }], connection: {} }, probed)).toThrow(
    "not accepted as the superuser's",
  );
});

test('a credential that was not verified in time is not reported as wrong', () => {
  const silence = { kind: 'unverified', reason: 'too many checks are queued' } as const;
  const probed: ProbedReplica[] = [
    { endpoint: '127.0.0.1:7411', replica: 1, status: null, examination: null, clockAheadMs: null, silence },
  ];
  expect(() => requireSuperuser({ auth: [{ scheme: 'password', credential: 'ann:right' }], connection: {} }, probed)).toThrow(
    'are queued; retry later',
  );
});
