import { scryptSync } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { PasswordThreads } from './password-threads';

test('concurrent hashes are correct, and leave the thread pool free for disk I/O', async () => {
  const threads = new PasswordThreads();
  const cost = { N: 2 ** 14 };
  // Four hashes would fill Node.js's thread pool.
  const passwords = ['a', 'b', 'c', 'd'];
  const keys = passwords.map((password) => threads.derive(Buffer.from(password), { salt: 'c2FsdA', length: 32, cost }));
  expect(await Promise.race([...keys, stat(__filename).then(() => 'disk')])).toBe('disk');
  const derived = (await Promise.all(keys)).map((key) => Buffer.from(key));
  expect(derived).toEqual(passwords.map((password) => scryptSync(password, 'salt', 32, cost)));
});
