import { scryptSync } from 'node:crypto';
import { PasswordVerifier } from './passwords';

const hashOf = (password: string): string =>
  `$scrypt$ln=10,r=8,p=1$${'A'.repeat(22)}$${scryptSync(password, Buffer.alloc(16), 32, { N: 1024 }).toString('base64').slice(0, 43)}`;

/** Returns a verifier's `check` as a promise, and the passwords that the verifier has hashed, in order. */
function newVerifier(concurrency: number) {
  const hashed: string[] = [];
  const passwords = new PasswordVerifier({
    concurrency,
    derive: (password, { salt, length, cost }) => {
      hashed.push(Buffer.from(password).toString());
      return Promise.resolve(scryptSync(password, Buffer.from(salt, 'base64'), length, cost));
    },
  });
  const check = (password: string, hash: string, address: string, isWaiting?: () => boolean): Promise<string> =>
    new Promise((resolve) => passwords.check(Buffer.from(password), hash, address, ({ type }) => resolve(type), isWaiting));
  return { check, hashed };
}

test('an address with a full queue cannot test password guesses, even if it abandons them, and other addresses are served', async () => {
  const hash = hashOf('right');
  const { check, hashed } = newVerifier(1);
  expect(await check('right', hash, 'a')).toBe('valid');
  const flood = Array.from({ length: 40 }, (_, n) => check(`guess ${n}`, hash, 'a', () => false));
  expect(await Promise.all([check('wrong', hash, 'a'), check('right', hash, 'a'), check('right', hash, 'b')])).toEqual([
    'unavailable',
    'unavailable',
    'valid',
  ]);
  const refused = (await Promise.all(flood)).filter((type) => type === 'refused');
  expect([refused.length, hashed.length]).toEqual([33, 34]);
});

test('200 logins of 20 users need 20 hashes, of which several run at once', async () => {
  const hashes = Array.from({ length: 20 }, (_, user) => hashOf(`password ${user}`));
  const { check, hashed } = newVerifier(4);
  const logins = Array.from({ length: 200 }, (_, n) => check(`password ${n % 20}`, hashes[n % 20] ?? '', 'a'));
  expect(hashed).toHaveLength(4);
  expect(new Set(await Promise.all(logins))).toEqual(new Set(['valid']));
  expect(hashed).toHaveLength(20);
});

test('a check runs last if all of its callers have gone', async () => {
  const { check, hashed } = newVerifier(1);
  const login = (password: string, isWaiting: boolean): Promise<string> => check(password, hashOf(password), 'a', () => isWaiting);
  await Promise.all([login('first', true), login('gone', false), login('shared', false), login('waiting', true), login('shared', true)]);
  expect(hashed).toEqual(['first', 'shared', 'waiting', 'gone']);
});

test('a failure to compute the hash is not reported as a wrong password', async () => {
  const passwords = new PasswordVerifier({ concurrency: 1, derive: () => Promise.reject(new Error('out of memory')) });
  const verdict = await new Promise((resolve) => passwords.check(Buffer.from('right'), hashOf('right'), 'a', resolve));
  expect(verdict).toEqual({ type: 'unavailable', reason: 'the password could not be checked: out of memory' });
});
