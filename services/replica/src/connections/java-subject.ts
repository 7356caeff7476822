import type * as Asn1 from 'asn1js';

/** Names of the subject attributes that RFC 2253 defines. Java writes any other attribute as an OID with a hexadecimal value. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};
/** Text encodings of the ASN.1 string types, keyed by tag: UTF8String, PrintableString, T61String, IA5String, GeneralString, BMPString. */
const ENCODINGS: Readonly<Record<number, string>> = {
  0x0c: 'utf-8',
  0x13: 'utf-8',
  0x14: 'utf-8',
  0x16: 'utf-8',
  0x1b: 'utf-8',
  0x1e: 'utf-16be',
};
const VERSION_TAG = 0xa0;

/** Loads the library, which only a replica that verifies client certificates needs. It is a separate bundle (see bundle.mjs). */
// eslint-disable-next-line @typescript-eslint/no-require-imports -- A caller's identity is computed synchronously.
export const loadDerParser = (): typeof Asn1 => require('asn1js') as typeof Asn1;

/**
 * Returns a certificate's subject in the format of Java's X500Principal, which ZooKeeper uses.
 * Returns null if the subject is empty, cannot be decoded exactly, or contains control characters.
 */
export function javaSubject(certificate: Buffer): string | null {
  const { fromBER } = loadDerParser();
  try {
    const fields = childrenOf(childrenOf(fromBER(certificate).result)[0]);
    const subject = childrenOf(fields[fields[0]?.valueBeforeDecodeView[0] === VERSION_TAG ? 5 : 4])
      .map((name) => childrenOf(name).map(formatAttribute).join('+'))
      .reverse()
      .join(',');
    return /^\P{Cc}+$/u.test(subject) ? subject : null;
  } catch {
    return null;
  }
}

function childrenOf(element: Asn1.AsnType | undefined): Asn1.AsnType[] {
  if (element instanceof loadDerParser().Constructed) return element.valueBlock.value;
  throw new Error('expected a sequence or a set');
}

function formatAttribute(attribute: Asn1.AsnType): string {
  const [type, value] = childrenOf(attribute) as [Asn1.ObjectIdentifier, Asn1.AsnType];
  // The library's own text is inexact for an arc above 2^53, such as a UUID. Its first block holds the first two arcs.
  const exact = (digits: Uint8Array): bigint => digits.reduce((arc, digit) => arc * 128n + BigInt(digit), 0n);
  const oid = type.valueBlock.value.map((block, n) => (n === 0 ? block.toString() : exact(block.valueHexView))).join('.');
  const encoded = Buffer.from(value.valueBeforeDecodeView);
  const [keyword, encoding] = [KEYWORDS[oid], ENCODINGS[encoded.readUInt8(0)]];
  if (keyword === undefined || encoding === undefined) return `${keyword ?? oid}=#${encoded.toString('hex')}`;
  // The library decodes invalid text leniently, which could give two subjects the same identity.
  const text = new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(encoded.subarray(encoded.length - value.lenBlock.length));
  return `${keyword}=${text.replace(/[,=+<>#;"\\]/g, '\\$&').replace(/^ +| +$/g, (spaces) => '\\ '.repeat(spaces.length))}`;
}
