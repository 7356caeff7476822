import { createHash } from 'node:crypto';
import { ConfigurationError } from './configuration-error';

/** Includes the placeholders of the manual. */
const COMMON_PASSWORDS = [
  '',
  'SECRET',
  'PASSWORD',
  'secret',
  'password',
  'changeme',
  'admin',
  'super',
  'grove',
  'zookeeper',
  'test',
  '123456',
];
const COMMON_SUFFIXES = ['', '1', '123', '1234', '!'];

/** Takes the value of --superuser-digest. Only guessing reveals a weak password before its first login. */
export function rejectCommonPassword(superuserDigest: string): void {
  const user = superuserDigest.slice(0, superuserDigest.indexOf(':'));
  const guesses = [user, ...COMMON_PASSWORDS].flatMap((word) => COMMON_SUFFIXES.map((suffix) => `${user}:${word}${suffix}`));
  if (guesses.some((guess) => superuserDigest === `${user}:${createHash('sha1').update(guess).digest('base64')}`))
    throw new ConfigurationError('--superuser-digest is the hash of a common password. Use a password from `openssl rand -hex 16`.');
}
