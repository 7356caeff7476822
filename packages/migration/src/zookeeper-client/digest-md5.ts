import { createHash, randomBytes } from 'node:crypto';
import { SASL_REALM } from '@grove/access-policy';
import { NO_CHALLENGE, SaslFailure, type SaslMechanism } from './sasl';

/** ZooKeeper uses the same fixed name as realm and as server name. */
const DIGEST_URI = `zookeeper/${SASL_REALM}`;
const FIRST_USE = '00000001';

/** DIGEST-MD5 (RFC 2831) as ZooKeeper uses it: for authentication only, without integrity protection or encryption. */
export function digestMd5(user: string, password: string, remedy: string): SaslMechanism {
  return {
    name: 'DIGEST-MD5',
    remedy,
    authenticate: async (exchange) => {
      const challenge = await exchange(new Uint8Array(0));
      const nonce = directiveOf(challenge, 'nonce');
      if (nonce === null) throw new SaslFailure(NO_CHALLENGE);
      const cnonce = randomBytes(24).toString('base64');
      const secret = md5(credentialBytes(user), `:${SASL_REALM}:`, credentialBytes(password));
      const key = md5(Buffer.from(secret, 'hex'), `:${nonce}:${cnonce}`);
      const digestFor = (method: string): string => md5(`${key}:${nonce}:${FIRST_USE}:${cnonce}:auth:${md5(`${method}:${DIGEST_URI}`)}`);
      const response =
        `charset=utf-8,username="${user.replace(/["\\]/g, '\\$&')}",realm="${SASL_REALM}",nonce="${nonce}",nc=${FIRST_USE},` +
        `cnonce="${cnonce}",digest-uri="${DIGEST_URI}",response=${digestFor('AUTHENTICATE')},qop=auth`;
      // A server with `allowSaslFailedClients` reports no error for a wrong password; it only omits the confirmation.
      if (directiveOf(await exchange(Buffer.from(response)), 'rspauth') !== digestFor('')) {
        throw new SaslFailure(`the server did not confirm the credentials; ${remedy}`);
      }
    },
  };
}

/** Returns the value of a directive that consists of base64 characters, or null if there is none. */
function directiveOf(token: Uint8Array | null, name: string): string | null {
  const text = Buffer.from(token ?? []).toString('latin1');
  return new RegExp(`(?:^|,)\\s*${name}="?([\\w+/=-]+)"?\\s*(?:,|$)`).exec(text)?.[1] ?? null;
}

/** RFC 2831 hashes a user name or a password in ISO 8859-1 if all of its characters fit, and otherwise in UTF-8. */
function credentialBytes(text: string): Buffer {
  const latin1 = Buffer.from(text, 'latin1');
  return latin1.toString('latin1') === text ? latin1 : Buffer.from(text);
}

function md5(...parts: readonly (string | Uint8Array)[]): string {
  return parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest('hex');
}
