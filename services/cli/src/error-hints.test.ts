import { ErrorCode, GroveError } from '@grove/client';
import type { ProbedReplica } from '@grove/diagnosis';
import { requireSuperuser } from './actions/check';
import { formatError } from './errors/cli-error';

test.each([
  ['unable to verify the first certificate', '--tls-ca'],
  ['self-signed certificate in certificate chain', '--tls-ca'],
  ["Hostname/IP does not match certificate's altnames", '--tls-server-name'],
  ['connect ECONNREFUSED', 'grove start'],
])('the hint for the connection error %j names %s', (message, remedy) => {
  expect(formatError(Object.assign(new GroveError(ErrorCode.CONNECTIONLOSS, ''), { message }))).toContain(remedy);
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
  expect(() => requireSuperuser({ auth: [] }, probed)).toThrow('denied; authenticate with');
  expect(() => requireSuperuser({ auth: [{ scheme: 'digest', credential: 'admin:wrong' }] }, probed)).toThrow(
    "not accepted as the superuser's",
  );
});

test('a credential that was not verified in time is not reported as wrong', () => {
  const silence = { kind: 'unverified', reason: 'too many checks are queued' } as const;
  const probed: ProbedReplica[] = [
    { endpoint: '127.0.0.1:7411', replica: 1, status: null, examination: null, clockAheadMs: null, silence },
  ];
  expect(() => requireSuperuser({ auth: [{ scheme: 'password', credential: 'ann:right' }] }, probed)).toThrow('are queued; retry later');
});
