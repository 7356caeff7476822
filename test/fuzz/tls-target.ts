import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { ConfigurationError } from '@grove/replica/internal/configuration/configuration-error';
import { readTls } from '@grove/replica/internal/configuration/tls';
import { expectThat, type Target } from './target';

/** A test certificate whose private key was discarded. */
const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBdTCCARugAwIBAgIUfpAnqd4MDddYkQsskJc8Wycxma8wCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEZnV6ejAgFw0yNjExMjcwMzI4MDBaGA8yMTI2MTEwMzAzMjgw
MFowDzENMAsGA1UEAwwEZnV6ejBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABBpk
nQj62lLBKfAHLDBhw/c8TJyoLGXnGPHKj8ooU9Y+BNjprLLHanuWPZOxkcc4xBQY
0xPTGtylrM3dS7CnlGyjUzBRMB0GA1UdDgQWBBTAttZ5DfkIBOxzfMMKtPZt1qEo
jjAfBgNVHSMEGDAWgBTAttZ5DfkIBOxzfMMKtPZt1qEojjAPBgNVHRMBAf8EBTAD
AQH/MAoGCCqGSM49BAMCA0gAMEUCIC7bc2krar4NN6uZVlJtn8aoKaOqxPC8SRm6
n8nPPNT5AiEAnglvHp5x1EkUhKjtyvKh2oj0WWt8A6TNVAcf6KaVLk8=
-----END CERTIFICATE-----
`;
const ROLES = ['cert', 'key', 'ca'] as const;

const keyPem = (): Buffer =>
  Buffer.from(generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }));

/**
 * Corrupts the certificate file, the key file or the CA file. Any resulting error must be a single line that names the flag and reveals no
 * key material. A CA bundle that passes validation must be usable by a listener.
 */
export const tlsTarget: Target = {
  name: 'tls',
  inputs: 60,
  bases: () =>
    [CERTIFICATE, CERTIFICATE + CERTIFICATE, `text before\n${CERTIFICATE}`]
      .map((text) => new Uint8Array(Buffer.from(text)))
      .concat(new Uint8Array(keyPem())),
  open: (random) => {
    const directory = mkdtempSync(join(tmpdir(), 'grove-fuzz-tls-'));
    const good = { cert: Buffer.from(CERTIFICATE), key: keyPem(), ca: Buffer.from(CERTIFICATE) };
    const files = { cert: join(directory, 'cert'), key: join(directory, 'key'), ca: join(directory, 'ca') };
    return {
      take: (input) => {
        const corruptedRole = random.pick(ROLES);
        for (const role of ROLES) writeFileSync(files[role], role === corruptedRole ? input : good[role]);
        try {
          readTls('client-tls', files);
        } catch (error) {
          if (!(error instanceof ConfigurationError)) throw error;
          const { message } = error;
          expectThat(
            message.startsWith('--client-tls-') && !message.includes('\n'),
            `the error is not a single line that names a flag: ${message}`,
          );
          expectThat(
            !message.includes('-----') && !message.includes(good.key.toString().slice(40, 60)),
            `the error reveals file contents: ${message}`,
          );
          // This error means that only the key is wrong, and that the certificate and the CA bundle passed validation. Check that the CA
          // bundle is actually usable.
          if (message.includes('does not match the certificate'))
            createSecureContext({ ca: corruptedRole === 'ca' ? Buffer.from(input) : good.ca });
        }
      },
      finish: () => rmSync(directory, { recursive: true }),
    };
  },
};
