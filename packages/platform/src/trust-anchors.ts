/** DER encoding of the OpenSSL trust settings that mark a certificate as trusted for serverAuth and clientAuth. */
const TRUSTED_FOR_TLS = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * Marks every certificate of a normalized CA bundle as a trust anchor, as Java does, so that an intermediate CA is trusted even if its root
 * CA is not in the bundle. Node's `allowPartialTrustChain` option would have the same effect, but `tls.Server` ignores that option.
 */
export function trustAnchors(bundle: Buffer): Buffer {
  const marked = bundle.toString().replace(/-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g, (_, base64: string) => {
    const lines =
      Buffer.concat([Buffer.from(base64, 'base64'), TRUSTED_FOR_TLS])
        .toString('base64')
        .match(/.{1,64}/g) ?? [];
    return ['-----BEGIN TRUSTED CERTIFICATE-----', ...lines, '-----END TRUSTED CERTIFICATE-----'].join('\n');
  });
  return Buffer.from(new TextEncoder().encode(marked));
}
