import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect } from '@grove/typescript';
import { StateImporter } from '@grove/typescript/state-importer';
import { importedZnode } from '@grove/engine/testing/import-batches';
import type { ImportBatch } from '@grove/wire';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove as runGrove, type CommandResult } from '../../cluster/grove-command';
import { recover } from '../../cluster/recover-command';
import { newDataDirectory } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { UnaryClient } from '../../cluster/unary-client';
import { pause } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { untilBackedUp } from './backup-age';

/** The history and the backups of a cluster that imports from ZooKeeper, returns to it, and imports again. The tests run in order. */

jest.setTimeout(120_000);

const EPOCH = 2 ** 32;
const REFUSED = { code: 1, out: '', err: expect.stringMatching(/ZooKeeper (was|is) authoritative/) as string };

let directory: string;
let url: string;
let cluster: GroveCluster;
let emptySave: CommandResult;
let runId = 0;
const at = { beforeImport: '', duringImport: '', onGrove: '', afterReturn: '', onGroveAgain: '' };

const grove = (...args: readonly string[]): Promise<CommandResult> => runGrove(cluster.endpoints(), ...superuser.args, ...args);

/** Sends the batches of one run of `grove migrate`. */
async function migrate(sourceZxid: number, ...batches: readonly Partial<ImportBatch>[]): Promise<void> {
  const importer = new StateImporter(cluster.endpoints(), { auth: superuser.auth, timeoutMs: 30_000 });
  runId += 1;
  try {
    for (const [n, batch] of batches.entries())
      await importer.send({ runId, sequence: n + 1, sourceZxid, changes: [], finish: false, ...batch });
  } finally {
    importer.close();
  }
}

/** Returns a time that no earlier or later write shares. The sessions around it add log entries, as monitoring does. */
async function moment(): Promise<string> {
  await grove('ls', '/');
  await pause(20);
  const time = new Date().toISOString();
  await pause(20);
  await grove('ls', '/');
  return time;
}

const app = (text: string, zxid: number): Partial<ImportBatch> => ({ changes: [importedZnode('/app', zxid, { data: Buffer.from(text) })] });

async function expectRefused(time: string): Promise<void> {
  for (const args of [
    ['tree', '/', '--at', time],
    ['get', '/app', '--at', time],
    ['diff', '/app', '--from', time],
    ['log', '/app', '--until', time],
    ['restore', '/app', '--at', time, '--overwrite', '--yes'],
    ['backup', 'inspect', url, '--at', time],
    ['backup', 'export', url, join(directory, 'exported'), '--at', time],
    ['backup', 'restore', url, '/app', '--force', '--at', time],
  ])
    expect({ args, ...(await grove(...args)) }).toEqual({ args, ...REFUSED });
}

async function expectValue(time: string, text: string): Promise<void> {
  expect((await grove('get', '/app', '--at', time)).out.trim()).toBe(text);
  expect((await grove('backup', 'inspect', url, '/app', '--data', '--at', time)).out).toBe(text);
}

beforeAll(async () => {
  directory = newDataDirectory('zookeeper-moments');
  url = join(directory, 'backup');
  const flags = { ...superuser.flags, 'backup-url': url, 'backup-interval-ms': 1_000 };
  cluster = await GroveCluster.start({ name: 'zookeeper-moments', replicas: 1, flags });
  await untilBackedUp(cluster);
  emptySave = await grove('--hints', 'backup', 'save', join(directory, 'empty.backup'));
  at.beforeImport = await moment();
  await migrate(EPOCH + 9, app('imported', EPOCH + 5));
  at.duringImport = await moment();
  await migrate(EPOCH + 9, { finish: true, lastSourceZxid: EPOCH + 9 });
  await grove('set', '/app', 'on Grove');
  at.onGrove = await moment();
  await grove('backup', 'save', '--dir', join(directory, 'nightly'));
  await migrate(0, { exportStep: 'claim' }, { exportStep: 'freeze' }, { exportStep: 'handOver', lastSourceZxid: 3 * EPOCH });
  at.afterReturn = await moment();
  await untilBackedUp(cluster);
});

afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

describe('after a return', () => {
  test.each(['beforeImport', 'duringImport', 'afterReturn'] as const)('the moment %s is refused', (name) => expectRefused(at[name]));

  test('P9 linearizable reads and sync fail through gRPC, HTTP and the CLI, and local reads are served', async () => {
    const cause = 'ZooKeeper is authoritative since grove migrate back';
    const client = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
    const unary = new UnaryClient(cluster.endpoint(1));
    try {
      await expect(client.getData('/app', { consistency: 'linearizable' })).rejects.toThrow(cause);
      await expect(unary.getData('/app', { consistency: 'CONSISTENCY_LINEARIZABLE' })).rejects.toThrow(cause);
      await expect(unary.sync()).rejects.toThrow(cause);
      expect((await client.getData('/app')).text).toBe('on Grove');
    } finally {
      unary.close();
      await client.close();
    }
    const node = `http://${cluster.endpoint(1)}/v1/nodes/app`;
    const response = await fetch(node);
    expect([response.status, await response.text()]).toEqual([503, expect.stringContaining(cause)]);
    expect(await (await fetch(`${node}?stale`)).text()).toBe('on Grove');
    for (const args of [['sync'], ['export', '/app', join(directory, 'outdated')]])
      expect(await grove(...args)).toMatchObject({ code: 1, out: '', err: expect.stringContaining(cause) as string });
  });

  test('a moment at which Grove was authoritative is served', () => expectValue(at.onGrove, 'on Grove'));

  test('the end of the backup is refused, and the error names the last state of Grove', async () => {
    expect(await grove('backup', 'drill', url)).toEqual(REFUSED);
    const { err } = await grove('backup', 'inspect', url);
    await expectValue(/pass --at (\d+)/.exec(err)?.[1] ?? '', 'on Grove');
    expect(await grove('backup', 'verify', url)).toMatchObject({ code: 1, err: REFUSED.err });
    expect((await grove('backup', 'verify', url, '--allow-outdated')).code).toBe(0);
  });

  test('a scheduled backup fails, and keeps the usable one', async () => {
    const nightly = join(directory, 'nightly');
    const usable = readdirSync(nightly);
    expect(usable).toHaveLength(1);
    expect(await grove('backup', 'save', '--dir', nightly, '--keep', '1')).toEqual(REFUSED);
    expect(readdirSync(nightly)).toEqual(usable);
    const file = join(nightly, usable[0] ?? '');
    expect(await grove('backup', 'save', '--force', file)).toEqual(REFUSED);
    expect((await grove('backup', 'inspect', file, '/app', '--data')).out).toBe('on Grove');
  });

  test('a backup from before the first write fails a drill', async () => {
    expect(emptySave.code).toBe(0);
    const drill = ['backup', 'drill', join(directory, 'empty.backup')];
    expect(await grove(...drill)).toMatchObject({ code: 1, err: expect.stringContaining('the backup is empty') as string });
    expect((await grove(...drill, '--allow-empty')).code).toBe(0);
    expect((await grove('backup', 'inspect', join(directory, 'empty.backup'))).out).not.toContain('1970-');
  });

  test('a backup file is refused, although it is intact', async () => {
    const file = join(directory, 'returned.backup');
    expect(await grove('backup', 'save', file)).toEqual(REFUSED);
    expect(await grove('backup', 'inspect', file, '/app')).toEqual(REFUSED);
    expect(await grove('backup', 'drill', file)).toEqual(REFUSED);
    expect(await grove('backup', 'verify', file)).toMatchObject({ code: 1, err: REFUSED.err });
    expect((await grove('backup', 'verify', file, '--allow-outdated')).code).toBe(0);
  });
});

describe('after a second import', () => {
  beforeAll(async () => {
    await migrate(4 * EPOCH + 9, app('imported again', EPOCH + 5), { finish: true, lastSourceZxid: 4 * EPOCH + 9 });
    at.onGroveAgain = await moment();
    await untilBackedUp(cluster);
  });

  test.each(['beforeImport', 'afterReturn'] as const)('the moment %s is refused', (name) => expectRefused(at[name]));

  test('both periods on Grove are served, but not the difference between them', async () => {
    await expectValue(at.onGrove, 'on Grove');
    await expectValue(at.onGroveAgain, 'imported again');
    expect(await grove('diff', '/app', '--from', at.onGrove)).toEqual(REFUSED);
  });

  test('a restore from the first period names a remedy that works', async () => {
    const restore = ['restore', '/app', '--at', at.onGrove, '--yes'];
    expect(await grove(...restore)).toMatchObject({ code: 1, err: expect.stringContaining('--to NEWPATH') as string });
    expect(await grove(...restore, '--to', '/earlier')).toMatchObject({ code: 0 });
    expect((await grove('get', '/earlier')).out.trim()).toBe('on Grove');
  });

  test('recover refuses the same moments', async () => {
    await cluster.kill(1);
    for (const source of [[url, '--at', at.beforeImport], [url, '--at', at.afterReturn, '--force'], [join(directory, 'returned.backup')]])
      expect(await recover(cluster, 1, '--from', ...source)).toEqual({ code: 1, out: '', output: REFUSED.err });
  });

  test('a renamed timeline stops every command that would choose a timeline, but a mere copy and other entries do not', async () => {
    const [name = ''] = readdirSync(url).filter((each) => each.endsWith('.initial'));
    cpSync(join(url, name), join(url, `${name}.old`), { recursive: true });
    mkdirSync(join(url, 'notes'));
    writeFileSync(join(url, 'README'), '');
    expect((await grove('backup', 'verify', url)).code).toBe(0);

    const empty = join(url, name.replace('initial', '0123456789abcdef'));
    mkdirSync(empty);
    renameSync(join(url, name), join(url, 'notes', name));
    renameSync(join(url, `${name}.old`), join(directory, 'aside'));
    expect(await grove('backup', 'list', url)).toMatchObject({ code: 1, err: expect.stringContaining('is in a subdirectory') as string });
    const deep = join(url, 'notes', '2026', '12', 'renamed');
    mkdirSync(dirname(deep), { recursive: true });
    renameSync(join(url, 'notes', name), deep);
    mkdirSync(join(url, 'large'));
    for (let count = 0; count < 1_000; count += 1) writeFileSync(join(url, 'large', String(count)), '');
    expect(await grove('backup', 'list', url)).toMatchObject({ code: 1, err: expect.stringContaining(`${deep} is the newest`) as string });
    const otherCluster = join(url, '00000000-0000-0000-0000-000000000000.initial');
    renameSync(empty, otherCluster);
    expect((await grove('backup', 'list', url)).err).not.toContain('subdirectory');
    renameSync(deep, join(url, 'notes', name));
    renameSync(join(directory, 'aside'), join(url, `${name}.old`));
    rmSync(otherCluster, { recursive: true });

    renameSync(join(url, 'notes', name), join(url, name.replace('initial', 'other')));
    const message = expect.stringContaining(`${name}.old is a renamed timeline; rename it back to ${name}`) as string;
    for (const command of ['list', 'verify', 'drill', 'inspect'])
      expect(await grove('backup', command, url)).toEqual({ code: 1, out: '', err: message });
    expect(await recover(cluster, 1, '--from', url)).toEqual({ code: 1, out: '', output: message });
    rmSync(join(url, `${name}.old`), { recursive: true });
    expect(await grove('backup', 'verify', url)).toMatchObject({ code: 1, out: expect.stringContaining('rename it back') as string });
  });
});

test('a replica that awaits a migration refuses history queries', async () => {
  const env = { GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true' };
  await withCluster({ name: 'awaiting-migration', replicas: 1, zooKeeper: true, flags: superuser.flags, env }, async (awaiting) => {
    expect(await runGrove(awaiting.endpoints(), 'tree', '--at', new Date().toISOString())).toEqual(REFUSED);
  });
});
