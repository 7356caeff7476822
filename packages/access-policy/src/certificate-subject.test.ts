import { subjectMistake } from './certificate-subject';

test.each([
  ['O = acme, CN = admin', 'CN=admin,O=acme'],
  ['subject=O = acme, CN = admin', 'CN=admin,O=acme'],
  ['subject=CN=admin, O=acme', 'O=acme,CN=admin'],
  ['O=acme, CN=admin', 'CN=admin,O=acme'],
  ['/O=acme/CN=admin', 'CN=admin,O=acme'],
  ['CN=admin, O=acme', 'CN=admin,O=acme'],
  ['subject=CN=admin,O=acme', 'CN=admin,O=acme'],
  ['x509:CN=admin', 'CN=admin'],
  ['cn=admin,o=acme', 'CN=admin,O=acme'],
  ['O = "Acme, Inc.", CN = admin', 'CN=admin,O=Acme\\, Inc.'],
  ['admin', 'CN=admin'],
])('%s probably means %s', (text, likely) => {
  expect(subjectMistake(text)).toContain(`mean "${likely}"`);
  expect(subjectMistake(likely)).toBeNull();
});

test.each(['emailAddress=a@b,CN=a b', '1.2.840.113549.1.9.1=#1603614062,CN=a', 'CN=a+OU=b', 'CN=\\ a\\ ', 'CN=\\"a\\",O=b/c=d'])(
  '%s is well-formed',
  (text) => expect(subjectMistake(text)).toBeNull(),
);
