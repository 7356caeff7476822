import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { newContext, type GlobalOptions } from '../client/parse-options';
import type { Terminal } from '../output/terminal';
import type { Environment } from './declaration';
import { addGlobalOptions } from './global-options';
import { zooKeeperOptionsOf } from './zookeeper-options';

function credentialsOf(environment: Environment): unknown[] {
  const program = new Command();
  addGlobalOptions(program, environment);
  const { auth } = newContext(program.opts<GlobalOptions>(), {} as Terminal);
  return auth.map(({ credential }) => (typeof credential === 'function' ? credential() : credential));
}

test.each([
  ['digest:a:b\n', ['a:b']],
  ['digest:a:b\r\nbearer:c\r\n', ['a:b', 'c']],
  [' "digest:a:b bearer:c"\n', ['a:b', 'c']],
  [`'digest:a:b' 'bearer:c'`, ['a:b', 'c']],
  ['digest:a:"b"', ['a:"b"']],
  ['""', []],
])('GROVE_AUTH=%j holds %j', (text, credentials) => {
  expect(credentialsOf({ GROVE_AUTH: text })).toEqual(credentials);
});

test('a token and the name of its file may be quoted', () => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-token-'));
  try {
    const file = join(directory, 'token');
    writeFileSync(file, '"a.b.c"\n');
    expect(credentialsOf({ GROVE_TOKEN_FILE: `"${file}"\n` })).toEqual(['a.b.c']);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test('a SASL password loses only its line ending', () => {
  expect(zooKeeperOptionsOf({}, 'from', { GROVE_FROM_SASL_PASSWORD: '"a" \r\n' }).saslPassword).toBe('"a" ');
});
