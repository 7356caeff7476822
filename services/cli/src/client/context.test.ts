import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { longRunningOptions, passwordsOf, type Context } from './context';
import type { Terminal } from '../output/terminal';
import { newContext } from './parse-options';

const directory = mkdtempSync(join(tmpdir(), 'grove-auth-'));
const authFile = join(directory, 'auth');
let notes: string[];

beforeEach(() => void (notes = []));
afterAll(() => rmSync(directory, { recursive: true }));

/** Reads the auth file, and returns a function that gives the passwords of the next login. */
function passwordSource(): () => string[] {
  const { auth } = longRunningOptions(context(), {});
  return () => passwordsOf(auth, 'password');
}

function context(): Context {
  const terminal = { note: (line: string) => void notes.push(line) } as Terminal;
  return newContext({ endpoints: '127.0.0.1:1', output: 'table', timeout: 1, auth: [], authFile }, terminal);
}

test.each(['utf8', 'utf16le'] as const)('an auth file in %s can hold a password with spaces', (encoding) => {
  writeFileSync(authFile, '\ufeffpassword:bob:two words \r\n\r\n', encoding);
  expect(passwordSource()()).toEqual(['bob:two words']);
});

test('each login uses the newest valid content of the auth file', () => {
  writeFileSync(authFile, 'password:ann:1\ndigest:root:x\npassword:bob:1\n');
  const passwords = passwordSource();
  writeFileSync(authFile, 'password:ann:2\npassword:bob:2\ndigest:root:x\n');
  expect(passwords()).toEqual(['ann:2', 'bob:2']);
  for (const damage of [() => writeFileSync(authFile, ''), () => writeFileSync(authFile, 'password:an'), () => rmSync(authFile)]) {
    damage();
    expect(passwords()).toEqual(['ann:2', 'bob:2']);
  }
  expect(notes).toEqual([/is empty/, /line 1.*USER:PASSWORD/, /ENOENT/].map((cause) => expect.stringMatching(cause) as string));
});

test('a new login has exactly the lines that the auth file has then', () => {
  writeFileSync(authFile, 'password:ann:1\ndigest:root:x\n');
  const options = longRunningOptions(context(), {});
  writeFileSync(authFile, 'password:ann:1\npassword:bob:1\n');
  expect([passwordsOf(options.auth, 'password'), passwordsOf(options.auth, 'digest')]).toEqual([['ann:1', 'bob:1'], []]);
});
