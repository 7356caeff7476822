import { Feature } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import { fakeContext } from '../testing/fake-context';
import { Authenticator } from './authenticator';
import { CallerIdentities } from './caller';

test.each([
  ['a replica that is caught up refuses the login', true, ErrorCode.AUTHFAILED],
  ['a replica that may be behind lets the client retry', false, ErrorCode.CONNECTIONLOSS],
])('below the feature level for Kerberos, %s', (_name, isFresh, code) => {
  const tree = { featureLevel: Feature.kerberos - 1, callers: { policy: null } };
  const callers = new CallerIdentities({ superuserDigest: '', superuserX509: '' });
  const authenticator = new Authenticator(fakeContext({ callers, tree, lease: { allowsLocalReads: () => isFresh } }));
  const kerberos = { step: jest.fn(), onRefused: jest.fn() };
  const done = jest.fn();
  authenticator.ofCredential({ scheme: 'kerberos', credential: Uint8Array.of(1) }, undefined, { kerberos }, done);
  expect(done.mock.calls).toEqual([[expect.objectContaining({ ok: false, code })]]);
  expect(kerberos.onRefused.mock.calls).toEqual([['Kerberos requires feature level 4', 'run grove member raise']]);
  expect(kerberos.step).not.toHaveBeenCalled();
});
