import { scryptSync } from 'node:crypto';
import { PasswordVerifier } from './passwords';

test('an address with a full queue cannot test password guesses, and other addresses are served', async () => {
  const hash = `$scrypt$ln=10,r=8,p=1$${'A'.repeat(22)}$${scryptSync('right', Buffer.alloc(16), 32, { N: 1024 }).toString('base64').slice(0, 43)}`;
  const passwords = new PasswordVerifier();
  const check = (password: string, address: string) =>
    new Promise((resolve) => passwords.check(Buffer.from(password), hash, address, ({ type }) => resolve(type)));
  expect(await check('right', 'a')).toBe('valid');
  const flood = Array.from({ length: 40 }, (_, n) => check(`guess ${n}`, 'a'));
  expect(await Promise.all([check('wrong', 'a'), check('right', 'a'), check('right', 'b')])).toEqual([
    'unavailable',
    'unavailable',
    'valid',
  ]);
  expect(await Promise.all(flood)).toContain('refused');
});
