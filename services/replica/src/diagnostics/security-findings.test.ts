import { securityFindings, type SecurityInputs } from './security-findings';

const secure = {
  engine: { superuserDigest: '', superuserX509: 'CN=admin' },
  listenHost: '::',
  audit: {},
  backup: { location: null },
};

function namesOf(configuration: object, inputs: object = {}): string[] {
  const policy = { document: { roles: [], rules: [{ path: '/a', who: 'user:a', allow: ['create'] }] } };
  const all = {
    configuration: { ...secure, ...configuration },
    certificates: [],
    policy,
    quotas: [{ quota: { countHard: 9 } }],
    superuserPasswordBytes: null,
    ...inputs,
  };
  return securityFindings(all as unknown as SecurityInputs).map(({ name }) => name);
}

test.each<[string, object, object, string[]]>([
  ['the whole checklist', {}, { superuserPasswordBytes: 16 }, []],
  ['a short password', {}, { superuserPasswordBytes: 15 }, ['superuser-password-weak']],
  ['no superuser', { engine: { superuserDigest: '', superuserX509: '' } }, {}, ['no-superuser']],
  ['no audit log or quota', { audit: null }, { quotas: [] }, ['no-audit-log', 'no-quotas']],
  ['the same on loopback', { audit: null, listenHost: '127.0.0.1' }, { quotas: [] }, []],
  ['a plain backup', { backup: { location: {}, recipients: [] } }, {}, ['backup-unencrypted']],
])('%s', (_name, configuration, inputs, expected) => {
  expect(namesOf(configuration, inputs)).toEqual(expected);
});
