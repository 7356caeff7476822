import { javaSubject } from './java-subject';

const element = (tag: string, hex: string): string => `${tag}${(hex.length / 2).toString(16).padStart(2, '0')}${hex}`;
const sequence = (hex: string): string => element('30', hex);
/** Returns a minimal certificate: a serial number, then an empty algorithm, issuer and validity, then the subject. */
const certificateOf = (subject: string): Buffer => Buffer.from(sequence(sequence(`020101300030003000${subject}`)), 'hex');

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
  expect(javaSubject(certificateOf(subject))).toBe(expected);
});

const subjectOf = (oid: string, value: string): string => sequence(element('31', sequence(element('06', oid) + value)));

test.each([
  ['a UUID in an OID', '6983f09da7ebcfdee0c7a1a7b2c0948cc8f9d776', '0c0161', '2.25.329800735698586629295641978511506172918=#0c0161'],
  ['an OID arc of 56 bits', '2affffffffffffff7d', '0c0161', '1.2.72057594037927933=#0c0161'],
  ['a BMPString', '550403', '1e0400e965e5', 'CN=é日'],
  ['invalid UTF-8', '550403', '0c01ff', null],
  ['a control character', '550403', '0c026100', null],
])('handles a subject with %s', (_, oid, value, expected) => {
  expect(javaSubject(certificateOf(subjectOf(oid, value)))).toBe(expected);
});
