import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { probeForCrash } from './crash-probe';
import { openStores, type Stores } from './stores';

const root = mkdtempSync(join(tmpdir(), 'grove-crash-probe-'));
const intact = join(root, 'intact');
afterAll(() => rmSync(root, { recursive: true, force: true }));

function fail(error: Error): never {
  throw error;
}

async function close({ log, snapshots, tailMarker, journal }: Stores): Promise<void> {
  for (const part of [log, snapshots, tailMarker, journal]) if (part !== undefined) await promisify(part.close.bind(part))();
}

beforeAll(async () => {
  const stores = await openStores(intact, fail);
  const key = Uint8Array.of(1);
  for (const store of [stores.log, stores.snapshots]) await promisify(store.batch.bind(store))([{ type: 'put', key, value: key }], true);
  await close(stores);
  // Reopen the stores, which makes RocksDB flush its write-ahead log to a table file.
  await close(await openStores(intact, fail));
  for (const name of ['stretch-1', 'stretch-2']) cpSync(join(intact, 'snapshots'), join(intact, 'log', name), { recursive: true });
});

/** Returns a copy of the data directory in the state left by an interrupted startup. */
function interrupted(name: string): string {
  const dataDir = join(root, name.replaceAll('/', '-'));
  cpSync(intact, dataDir, { recursive: true });
  for (const use of ['log', 'snapshots']) writeFileSync(join(dataDir, use, 'OPENING'), '');
  return dataDir;
}

test.each([
  ['log', 'log'],
  ['log/stretch-1', 'log'],
  ['log/stretch-2', 'log'],
  ['snapshots', 'snapshots'],
])(
  'if a table in %s crashes RocksDB, only the %s store is moved aside, to an unused name',
  async (database, store) => {
    const dataDir = interrupted(database);
    mkdirSync(join(dataDir, `${store}.corrupt-2`, 'earlier'), { recursive: true });
    const table = readdirSync(join(dataDir, database)).find((name) => name.endsWith('.sst')) ?? '';
    const bytes = readFileSync(join(dataDir, database, table));
    const at = bytes.lastIndexOf('raw.key.size') + 1;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    writeFileSync(join(dataDir, database, table), bytes);

    const onSetAside = jest.fn();
    await close(await openStores(dataDir, fail, Infinity, { onSetAside }));
    const movedTo = join(dataDir, `${store}.corrupt-3`);
    expect(onSetAside.mock.calls).toEqual([[{ store, movedTo, reason: expect.stringContaining('SIGABRT') as string }]]);
    expect(readFileSync(join(movedTo, database.slice(store.length), table))).toEqual(bytes);
  },
  30_000,
);

test('an interrupted startup does not set an intact store aside', async () => {
  const dataDir = interrupted('killed');
  const stores = await openStores(dataDir, fail, Infinity, { onSetAside: ({ reason }) => fail(new Error(reason)) });
  expect(existsSync(join(dataDir, 'log', 'OPENING'))).toBe(true);
  stores.markStarted?.();
  expect(existsSync(join(dataDir, 'log', 'OPENING'))).toBe(false);
  await close(stores);
}, 30_000);

test('a store is not treated as corrupted if an empty database also crashes', async () => {
  const binding = join(root, 'aborting-binding.cjs');
  writeFileSync(binding, 'process.abort();');
  const environment = jest.replaceProperty(process, 'env', { ...process.env, GROVE_ROCKSDB_MODULE: binding });
  try {
    expect(await probeForCrash(join(interrupted('broken binding'), 'log'), 'log')).toBeNull();
  } finally {
    environment.restore();
  }
}, 30_000);
