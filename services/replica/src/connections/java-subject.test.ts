import { javaSubject } from './java-subject';

const sequence = (hex: string): string => `30${(hex.length / 2).toString(16).padStart(2, '0')}${hex}`;

/** Each case has a DER-encoded subject and the expected text, which is the output of `new X500Principal(der).getName()` on OpenJDK 17. */
test.each([
  ['300e310c300a06035504030c03613d62', 'CN=a\\=b'],
  ['300e310c300a06035504030c03612362', 'CN=a\\#b'],
  ['30133111300f06035504030c082020612020622020', 'CN=\\ \\ a  b\\ \\ '],
  ['30183116301406035504030c0d612b623b633c643e2265225c66', 'CN=a\\+b\\;c\\<d\\>\\"e\\"\\\\f'],
  ['30173115301306035504030c0cc3a9e697a5e69cacf09f9880', 'CN=é日本😀'],
  ['300d310b300906035504031b026162', 'CN=ab'],
  ['30223114300806035504030c01613008060355040b0c0162310a3008060355040a0c016f', 'O=o,CN=a+OU=b'],
  ['301e311c300806035504030c0161301006092a864886f70d0109011603614062', 'CN=a+1.2.840.113549.1.9.1=#1603614062'],
])('formats %s as %s', (subject, expected) => {
  // Build a minimal certificate: a serial number, then an empty algorithm, issuer and validity, then the subject.
  const certificate = sequence(sequence(`020101300030003000${subject}`));
  expect(javaSubject(Buffer.from(certificate, 'hex'))).toBe(expected);
});
