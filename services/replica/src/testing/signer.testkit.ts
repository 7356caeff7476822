import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';

/** Signs test tokens independently of the library that verifies them. */
export class TestSigner {
  private readonly pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });

  constructor(
    readonly issuer: string,
    readonly kid: string = randomUUID(),
  ) {}

  get keySet(): string {
    return JSON.stringify({ keys: [{ ...this.pair.publicKey.export({ format: 'jwk' }), kid: this.kid }] });
  }

  token(claims: object, header: object = {}): string {
    const parts = [
      { alg: 'ES256', kid: this.kid, ...header },
      { iss: this.issuer, aud: 'grove', exp: Math.floor(Date.now() / 1000) + 3_600, ...claims },
    ];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${signed}.${sign('sha256', Buffer.from(signed), { key: this.pair.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  }
}
