import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GroveClient } from '@grove/client';
import { newCliFixture } from './run-grove.testkit';
import type { CliFixture } from './run-grove.testkit';

let grove: CliFixture;
let client: GroveClient;
beforeEach(async () => {
  grove = await newCliFixture();
  client = await grove.connect();
  await client.create('/app', '');
});
afterEach(async () => {
  await client.close();
  grove.stop();
});

function contentsOf(root: string): Record<string, string> {
  const below = [...grove.server.znodes].filter(([path]) => path.startsWith(`${root}/`));
  return Object.fromEntries(below.map(([path, { data }]) => [path.slice(root.length), Buffer.from(data).toString()]));
}

describe('znode names that are too long for the file system', () => {
  const long = 'n'.repeat(256);

  test('export and import preserve overlong znode names and paths', async () => {
    for (const name of [long, `${long}/child`, `${long}/${long}`, `${long}2`, 'ä'.repeat(128), 'm'.repeat(255)]) {
      await client.create(`/app/${name}`, `data of ${name}`);
    }
    for (let depth = 1; depth <= 45; depth++) await client.create(`/app${`/${'d'.repeat(200)}`.repeat(depth)}`, depth % 2 ? 'x' : '');
    expect(await grove.run(['export', '/app', grove.directory])).toMatchObject({
      code: 0,
      err: expect.stringContaining('too long') as string,
    });
    expect(readdirSync(grove.directory)).toContain('m'.repeat(255));
    expect(await grove.run(['import', grove.directory, '/copy'])).toMatchObject({ code: 0, err: '' });
    expect(contentsOf('/copy')).toEqual(contentsOf('/app'));
  });

  test.each<[string, (file: string) => void, number]>([
    ['deleted', (file) => rmSync(file), 1],
    ['truncated', (file) => writeFileSync(file, '/nnn'), 1],
    ['saved by a Windows editor', (file) => writeFileSync(file, `\ufeff/${long}\r\n`, 'utf16le'), 0],
  ])('import either restores the exact name or imports nothing if the .path file was %s', async (_, change, code) => {
    await client.create(`/app/${long}`, 'x');
    await grove.run(['export', '/app', grove.directory]);
    change(join(grove.directory, readdirSync(grove.directory).find((name) => name.endsWith('.path')) ?? ''));
    expect((await grove.run(['import', grove.directory, '/copy'])).code).toBe(code);
    expect(contentsOf('/copy')).toEqual(code === 0 ? { [`/${long}`]: 'x' } : {});
  });
});

test.each<[string, (path: string) => void]>([
  ['file', (path) => writeFileSync(path, 'imported')],
  ['directory', (path) => mkdirSync(path)],
])('import --force writes nothing if a local %s has the same name as an ephemeral znode in the target', async (_, make) => {
  await client.create('/app/b', 'alive', { ephemeral: true });
  writeFileSync(join(grove.directory, 'a'), 'imported');
  make(join(grove.directory, 'b'));
  const ran = await grove.run(['import', '--force', grove.directory, '/app']);
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('/app/b: it is ephemeral') as string });
  expect(contentsOf('/app')).toEqual({ '/b': 'alive' });
});
