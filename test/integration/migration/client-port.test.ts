import { rmSync } from 'node:fs';
import type { PortAccess } from '@grove/migration/migrate/client-port/port-access';
import { compareThroughPort, type PortComparison } from '@grove/migration/internal/migrate/client-port/port-comparison';
import { compare } from '@grove/migration/internal/migrate/cluster/comparison';
import { Selection, type Content } from '@grove/migration/internal/migrate/source/selection';
import { quietTerminal as terminal } from '@grove/migration/internal/migrate/znodes.testkit';
import { parseServer } from '@grove/cli/internal/zookeeper/address';
import { ZooKeeperConnection } from '@grove/migration/zookeeper-client/connection';
import { digestIdentity } from '@grove/typescript';
import { ZooKeeperState, localServerFiles } from '@grove/migration';
import { FakeEnsemble } from '@grove/migration/testing/fake-ensemble';
import type { ImportedZnode } from '@grove/wire';
import type { ZooKeeperRequest } from '@grove/zookeeper-wire';
import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperServer } from '../../cluster/zookeeper-server';

const TEST_MS = 120_000;
/** A session of server 128 on a host that has been up for an hour. */
const SESSION = -(2n ** 63n) + (3_600_000n << 16n);
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const { signal } = new AbortController();

const found = installedZooKeeper();
const suite = 'missing' in found ? describe.skip : describe;

suite(`the comparison through ZooKeeper's client port${'missing' in found ? ` (${found.missing})` : ''}`, () => {
  let directory: string;
  let dataDir: string;
  let zooKeeper: ZooKeeperServer;
  let client: ZooKeeperConnection;

  const load = async (): Promise<ZooKeeperState> => ZooKeeperState.load([await localServerFiles({ dataDir })]);
  const create = (path: string): ZooKeeperRequest => ({ type: 'create', path, data: null, acl: OPEN, flags: 0 });
  const accessTo = (endpoint: string, credentials = ['owner:secret']): PortAccess => ({
    addresses: [parseServer(endpoint)],
    security: { prefix: '--from', auth: credentials.map((credential) => ({ scheme: 'digest', credential })), tls: null, sasl: null },
    timeoutMs: 30_000,
    logsSessions: true,
  });

  async function write(...requests: ZooKeeperRequest[]): Promise<void> {
    for (const request of requests) expect(await client.request(request)).toMatchObject({ error: 0 });
  }

  /** Returns the result of a parser that has a fault. */
  function planted(state: ZooKeeperState, fault: (znode: ImportedZnode) => ImportedZnode[]): Content & { size: number } {
    const read = (): ImportedZnode[] => [...new Selection(state, false).znodes()].flatMap(fault);
    const znode = (path: string): ImportedZnode | null => read().find((each) => each.path === path) ?? null;
    return { size: state.znodeCount, znodes: read, znode, sessions: () => state.sessions() };
  }

  function throughPort(state: ZooKeeperState, content: Content, access = accessTo(zooKeeper.endpoint)): Promise<PortComparison> {
    return compareThroughPort(content, state.lastZxid, { access, terminal, signal, catchUp: () => state.poll().then(() => content) });
  }

  beforeAll(async () => {
    directory = newDataDirectory('client-port');
    const files = new FakeEnsemble({ size: 1, directory });
    const identity = digestIdentity('owner', 'secret');
    files.write([
      { type: 'createSession', id: SESSION, timeoutMs: 3_600_000 },
      { type: 'create', path: '/app', data: 'data' },
      { type: 'create', path: '/app/lock', owner: SESSION },
      { type: 'create', path: '/app/ttl', ttlMs: 3_600_000 },
      { type: 'create', path: '/private', acl: [{ rights: 31, identity }] },
      { type: 'create', path: '/private/open' },
      {
        type: 'create',
        path: '/masked',
        acl: [
          { rights: 1, identity: { scheme: 'world', id: 'anyone' } },
          { rights: 31, identity },
        ],
      },
    ]);
    files.snapshot();
    [dataDir = ''] = files.dataDirs;
    zooKeeper = await ZooKeeperServer.start(dataDir, 'classPath' in found ? found.classPath : '');
    client = await ZooKeeperConnection.open({ ...parseServer(zooKeeper.endpoint), openTimeoutMs: 30_000, lastZxidSeen: 0 });
    await write(create('/busy'), create('/busy/kept'));
  }, TEST_MS);

  afterAll(async () => {
    await client.close();
    await zooKeeper.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  test('accepts every kind of write since the zxid', async () => {
    await write(...['/busy/gone', '/busy/gone/child', '/busy/again', '/busy/acl', '/busy/data'].map(create));
    const state = await load();
    await write(
      ...['/busy/gone/child', '/busy/gone', '/busy/again'].map((path) => ({ type: 'delete', path, version: -1 }) as const),
      ...['/busy/again', '/busy/new'].map(create),
      { type: 'setAcl', path: '/busy/acl', acl: [{ rights: 17, scheme: 'world', id: 'anyone' }], version: -1 },
      { type: 'setData', path: '/busy/data', data: Buffer.from('new'), version: -1 },
    );
    expect(await throughPort(state, new Selection(state, false))).toMatchObject({ examples: [], changed: 6, unreadable: 0, znodes: 16 });
  });

  test("finds a session of server 128 that the parser takes for a TTL, which the files' comparison misses", async () => {
    const state = await load();
    const content = planted(state, (znode) => [
      znode.owner === SESSION ? { ...znode, kind: 'ttl', owner: 0n, ttlMs: 3_600_000 * 2 ** 16 } : znode,
    ]);
    expect(await compare(content, { ...content, finishedZxid: 0 }, terminal, signal)).toMatchObject({ differences: 0 });
    expect((await throughPort(state, content)).examples).toEqual([
      { subject: '/app/lock', message: 'ephemeralOwner is 0x80000036ee800000 in ZooKeeper and 0x0 in Grove' },
    ]);
  });

  test.each<[string, Partial<ImportedZnode>]>([
    ['the data differs', { data: Buffer.from('atad') }],
    ['the ACL differs', { acl: [{ rights: 1, identity: { scheme: 'world', id: 'anyone' } }] }],
    ['czxid', { czxid: 1 }],
    ['mzxid', { mzxid: 1 }],
    ['pzxid', { pzxid: 1 }],
    ['ctime', { ctimeMs: 1 }],
    ['mtime', { mtimeMs: 1 }],
    ['version', { version: 1 }],
    ['cversion', { creations: 1 }],
    ['aversion', { aversion: 1 }],
    ['aversion', { aversion: -1 }],
  ])('finds a wrong field: %s', async (message, fields) => {
    const state = await load();
    const content = planted(state, (znode) => [znode.path === '/app' ? { ...znode, ...fields } : znode]);
    expect((await throughPort(state, content)).examples).toEqual([
      { subject: '/app', message: expect.stringMatching(`^${message}`) as string },
    ]);
  });

  test.each(['/app/ttl', '/busy/kept'])(
    'finds that %s was read with another name, even below a parent that keeps changing',
    async (path) => {
      const state = await load();
      await write(create(`/busy/${state.lastZxid}`));
      const { examples } = await throughPort(
        state,
        planted(state, (znode) => [znode.path === path ? { ...znode, path: `${path}-2` } : znode]),
      );
      expect(examples.map(({ subject, message }) => `${subject}: ${message}`).sort()).toEqual([
        expect.stringContaining(`${path}-2: missing in ZooKeeper`),
        `${path}: missing in Grove`,
      ]);
    },
  );

  test('counts the znodes that it may not read completely', async () => {
    const state = await load();
    expect(await throughPort(state, state, accessTo(zooKeeper.endpoint, []))).toMatchObject({ differences: 0, unreadable: 2 });
  });

  test('refuses another ensemble, and a copy of this one', async () => {
    const state = await load();
    const access = accessTo(zooKeeper.endpoint);
    const deps = { access, terminal, signal };
    const other = planted(state, (znode) => [{ ...znode, ctimeMs: 5 }]);
    await expect(compareThroughPort(other, state.lastZxid, deps)).rejects.toThrow("none of these servers' oldest znodes");
    await expect(compareThroughPort(state, 2 ** 40, deps)).rejects.toThrow('is below 0x10000000000');
    const catchUp = (): Promise<Content> => Promise.resolve(state);
    await expect(compareThroughPort(state, state.lastZxid, { ...deps, catchUp })).rejects.toThrow('sessions do not appear in the logs');
  });

  test(
    'refuses Grove',
    async () => {
      const cluster = await GroveCluster.start({ name: 'client-port', replicas: 1, zooKeeper: true });
      try {
        const state = await load();
        await expect(throughPort(state, state, accessTo(cluster.zooKeeperEndpoints()[0] ?? ''))).rejects.toThrow('is Grove, not ZooKeeper');
      } finally {
        await cluster.close();
      }
    },
    TEST_MS,
  );

  test('ends when it is interrupted', async () => {
    const state = await load();
    const controller = new AbortController();
    const content = planted(state, (znode) => [znode]);
    const znode: Content['znode'] = (path) => {
      controller.abort(new Error('interrupted'));
      return content.znode(path);
    };
    const deps = { access: accessTo(zooKeeper.endpoint), terminal, signal: controller.signal };
    await expect(compareThroughPort({ ...content, znode }, state.lastZxid, deps)).rejects.toThrow('interrupted');
  });
});
