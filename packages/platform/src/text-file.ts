import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

declare class TextDecoder {
  constructor(label: string, options: { fatal: boolean });
  decode(bytes: Uint8Array): string;
}

/** Returns the encoding that the WHATWG "decode" algorithm selects: that of the byte order mark, and otherwise UTF-8. */
export const textEncodingOf = (start: Uint8Array): string => getBOMEncoding(start) ?? 'utf-8';

export const NOT_TEXT = 'is not UTF-8 text, or UTF-16 text with a byte order mark; save it as UTF-8';

/** Returns the text of a file without its byte order mark, or null if the file has invalid bytes or a NUL character. */
export function decodeTextFile(bytes: Uint8Array): string | null {
  try {
    const text = new TextDecoder(textEncodingOf(bytes), { fatal: true }).decode(bytes);
    // UTF-16 without a byte order mark can be valid UTF-8, in which every other character is NUL.
    return text.includes('\0') ? null : text;
  } catch {
    return null;
  }
}

/** Follows the name of a certificate or key file that is not text. Such a file is usually binary, so saving it as UTF-8 would destroy it. */
export const NOT_PEM_TEXT =
  'is not a PEM file. Convert PKCS #12 (.p12, .pfx) with `openssl pkcs12 -in FILE -out NEW` and `-clcerts -nokeys` for the certificate, `-nocerts -nodes` for the key, or `-cacerts -nokeys` for the CA. Convert DER with `openssl x509 -inform der -in FILE`, or `openssl pkey` for a key, and JKS to PKCS #12 with `keytool -importkeystore`. If it is PEM in another encoding, save it as UTF-8';
