import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newContext } from './context';
import type { Terminal } from '../output/terminal';

test.each(['utf8', 'utf16le'] as const)('an auth file in %s can hold a password with spaces', (encoding) => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-auth-'));
  try {
    const authFile = join(directory, 'auth');
    writeFileSync(authFile, '\ufeffpassword:bob:two words \r\n\r\n', encoding);
    const { auth } = newContext({ endpoints: '127.0.0.1:1', output: 'table', timeout: 1, auth: [], authFile }, {} as Terminal);
    expect(auth).toEqual([{ scheme: 'password', credential: 'bob:two words' }]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
