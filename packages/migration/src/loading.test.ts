import { SeededRandom } from '@grove/test-kit';
import type { ImportedZnode } from '@grove/wire';
import type { LoadProgress } from './progress';
import { FakeEnsemble } from './testing/fake-ensemble';
import type { FakeRequest } from './testing/fake-leader';
import type { FakeServer } from './testing/fake-server';
import { expectState, refusalOf } from './testing/copy.testkit';
import { randomRequest } from './testing/random-requests';
import { encodeFuzzySnapshot, encodeSnapshot } from './testing/snapshot-writer';
import { ZooKeeperState } from './zookeeper-state';

const create = (path: string, data: string | Uint8Array = ''): FakeRequest => ({ type: 'create', path, data });
/** Every int64 gets a changed byte. The fuzzer tries more. */
const STRIDE = 7;
const COMPRESSIONS = ['', '.gz', '.snappy'] as const;

function standalone(isOld = false): { zk: FakeEnsemble; server: FakeServer } {
  const zk = new FakeEnsemble({ size: 1, isOld });
  return { zk, server: zk.servers[0] as FakeServer };
}

function writeRandomly(zk: FakeEnsemble, random: SeededRandom, count: number): void {
  for (let done = 0; done < count; done += 1) zk.write([randomRequest(zk.leader, random)]);
}

function fileOf(server: FakeServer, name: string): Buffer {
  return Buffer.from(server.files.get(name) ?? []);
}

describe('snapshots', () => {
  test.each(COMPRESSIONS)('a snapshot%s and its logs give the exact state, also with znodes larger than a read', async (compression) => {
    const { zk } = standalone();
    const random = new SeededRandom(1);
    writeRandomly(zk, random, 200);
    zk.write([create('/large', random.bytes(1_500_000))]);
    zk.snapshot(compression);
    zk.write([{ type: 'setData', path: '/large', data: Buffer.alloc(5_000_000, 1) }, create('/after')]);
    const state = await ZooKeeperState.load(zk.servers);
    expect(Buffer.alloc(5_000_000, 1).equals(state.znode('/large')?.data ?? Buffer.alloc(0))).toBe(true);
    zk.write([{ type: 'delete', path: '/large' }]);
    await state.poll();
    expectState(state, zk.leader);
    expect(state).toMatchObject({ digestsVerified: 4, warnings: [], membership: null, lastZxid: zk.leader.zxid });
  });

  test.each([false, true])(
    'replay repairs a snapshot in which every znode is from another moment (3.5: %s)',
    async (isOld) => {
      for (let seed = 1; seed <= 40; seed += 1) {
        const random = new SeededRandom(seed);
        const { zk, server } = standalone(isOld);
        writeRandomly(zk, random, 40);
        const name = `snapshot.${zk.leader.zxid.toString(16)}`;
        const later = <T>(read: () => T): T => {
          writeRandomly(zk, random, random.below(12));
          return read();
        };
        const sessions = later(() => [...zk.leader.sessions.values()]);
        const aclsOf = later(() => [...zk.leader.znodes.values()]);
        const visit = (path: string): ImportedZnode[] => {
          const znode = later(() => zk.leader.znodes.get(path));
          const children = [...zk.leader.znodes.keys()].filter((child) => new RegExp(`^${path === '/' ? '' : path}/[^/]+$`).test(child));
          return znode === undefined ? [] : [znode, ...children.flatMap(visit)];
        };
        const fuzzy = encodeFuzzySnapshot({ sessions, aclsOf, znodes: visit('/'), last: zk.leader });
        server.files.set(name, fuzzy);
        writeRandomly(zk, random, random.below(5));
        expectState(await ZooKeeperState.load(zk.servers), zk.leader);
      }
    },
    30_000,
  );

  test("a session of 3.5 that closes between a parent and its znode in a snapshot still changes the parent's pzxid", async () => {
    const { zk, server } = standalone(true);
    zk.write([{ type: 'createSession', id: 5n, timeoutMs: 4_000 }, create('/p'), { type: 'create', path: '/p/e', owner: 5n }]);
    zk.snapshot();
    zk.write([create('/q'), { type: 'create', path: '/q/e', owner: 5n }, create('/r'), { type: 'create', path: '/r/e', owner: 5n }]);
    const znodes = [...zk.leader.znodes.values()].filter(({ kind }) => kind !== 'ephemeral');
    server.files.set('snapshot.7', encodeFuzzySnapshot({ sessions: zk.leader.sessions.values(), aclsOf: znodes, znodes, last: zk.leader }));
    zk.write([
      { type: 'delete', path: '/r/e' },
      { type: 'closeSession', id: 5n },
    ]);
    expectState(await ZooKeeperState.load(zk.servers), zk.leader);
  });

  test('the transaction that names a snapshot is applied again, because the snapshot may hold only part of it', async () => {
    const { zk, server } = standalone(true);
    const before = encodeSnapshot(zk.leader);
    zk.write([{ type: 'createSession', id: 5n, timeoutMs: 4_000 }]);
    server.files.set('snapshot.1', before);
    expectState(await ZooKeeperState.load(zk.servers), zk.leader);
  });

  test.each(COMPRESSIONS)('an incomplete snapshot%s gives way to an older one, and is refused if none can replace it', async (suffix) => {
    const { zk, server } = standalone();
    zk.write([create('/a')]);
    zk.snapshot(suffix);
    zk.write([create('/b')]);
    const intact = fileOf(server, `snapshot.1${suffix}`);
    for (let length = intact.length - 1; length >= 0; length -= 13) {
      server.files.set(`snapshot.1${suffix}`, intact.subarray(0, length));
      expectState(await ZooKeeperState.load(zk.servers), zk.leader);
    }
    server.files.set(`snapshot.1${suffix}`, intact.subarray(0, 40));
    expect((await ZooKeeperState.load(zk.servers)).warnings).toEqual([expect.stringContaining(`snapshot.1${suffix} is incomplete`)]);
    server.files.delete('log.1');
    expect(await refusalOf(ZooKeeperState.load(zk.servers))).toMatchObject({ code: 'damaged', file: `zk1/snapshot.1${suffix}` });
  });

  test.each(COMPRESSIONS)('a changed byte in a snapshot%s never yields another state', async (suffix) => {
    const { zk, server } = standalone();
    zk.write([{ type: 'createSession', id: 5n, timeoutMs: 4_000 }, create('/a', 'data')]);
    zk.snapshot(suffix);
    const name = `snapshot.2${suffix}`;
    const intact = fileOf(server, name);
    let refused = 0;
    for (let at = 0; at < intact.length; at += STRIDE) {
      server.files.set(name, Buffer.from(intact.map((byte, index) => (index === at ? byte ^ 0x10 : byte))));
      const loading = ZooKeeperState.load(zk.servers);
      const state = await loading.catch(() => null);
      if (state !== null) expectState(state, zk.leader);
      else expect(await refusalOf(loading)).toMatchObject({ file: `zk1/${name}`, offset: expect.any(Number) as number });
      if (state === null) refused += 1;
    }
    // The other bytes are unused fields of a compression format, or make the file look incomplete.
    expect(refused).toBeGreaterThan((0.8 * intact.length) / STRIDE);
  });

  test('a snapshot that is ahead of all logs is refused', async () => {
    const { zk, server } = standalone();
    zk.write([create('/a')]);
    zk.write([create('/b')], []);
    server.files.set('snapshot.1', encodeSnapshot(zk.leader));
    expect((await refusalOf(ZooKeeperState.load(zk.servers))).message).toMatch(/ends at 0x1, but the snapshot has changes up to 0x2/);
  });

  test.each([
    ['a session of server 255', -(2n ** 56n) + 2n ** 48n, { kind: 'ephemeral', ttlMs: 0 }],
    ['a session of server 128', -(2n ** 63n) + 2n ** 48n, { kind: 'ephemeral', ttlMs: 0 }],
    ['a TTL', -(2n ** 56n) + 2n ** 40n - 1n, { kind: 'ttl', owner: 0n, ttlMs: 2 ** 40 - 1 }],
    ['a TTL of 3.5.3', -(2n ** 63n) + 500n, { kind: 'ttl', owner: 0n, ttlMs: 500 }],
    ['a container', -(2n ** 63n), { kind: 'container', owner: 0n }],
  ])('the stored owner can be %s', async (_, owner, expected) => {
    const { zk } = standalone();
    // The last transaction before a snapshot is applied again, so it must be another one.
    zk.write([{ type: 'create', path: '/a', owner }, create('/b')]);
    zk.snapshot();
    expect((await ZooKeeperState.load(zk.servers)).znode('/a')).toMatchObject({ owner, ...expected });
  });

  describe.each([
    [128, -(2n ** 63n) + 0x3f_1234_0001n, false],
    [128, -(2n ** 63n) + 0x3f_1234_0001n, true],
    [255, -(2n ** 56n) + 0x3f_1234_0001n, true],
  ])("a session of server %i with a TTL's prefix (%i; without digests: %s)", (_, id, isOld) => {
    function locked(): { zk: FakeEnsemble; server: FakeServer } {
      const { zk, server } = standalone(isOld);
      zk.write([{ type: 'createSession', id, timeoutMs: 9_000 }, create('/locks'), { type: 'create', path: '/locks/a', owner: id }]);
      zk.write([{ type: 'create', path: '/ttl', ttlMs: 5 }]);
      return { zk, server };
    }

    test.each(['log', 'snapshot'])('owns its znode in a %s, until it closes', async (file) => {
      const { zk } = locked();
      if (file === 'snapshot') zk.snapshot();
      zk.write([{ type: 'setData', path: '/locks/a', data: 'x' }]);
      const state = await ZooKeeperState.load(zk.servers);
      expectState(state, zk.leader);
      zk.write([{ type: 'closeSession', id }]);
      await state.poll();
      expectState(state, zk.leader);
    });

    test.each(['the session', 'the znode'])('closes while a snapshot is written that misses %s', async (missed) => {
      const { zk, server } = locked();
      zk.snapshot();
      zk.write([create('/b')]);
      const before = zk.leader.fork();
      zk.write([{ type: 'closeSession', id }]);
      const sessions = missed === 'the session' ? [] : before.sessions.values();
      const znodes = [...before.znodes.values()].filter(({ owner }) => missed === 'the session' || owner !== id);
      server.files.set(`snapshot.${before.zxid.toString(16)}`, encodeFuzzySnapshot({ sessions, aclsOf: znodes, znodes, last: zk.leader }));
      expectState(await ZooKeeperState.load(zk.servers), zk.leader);
    });
  });

  test('an ephemeral znode without a session gets one that will expire', async () => {
    const { zk } = standalone();
    zk.write([{ type: 'create', path: '/a', owner: 9n }]);
    const state = await ZooKeeperState.load(zk.servers);
    expect(state.sessions()).toEqual([{ id: 9n, timeoutMs: 4_000 }]);
    expect(state.warnings).toEqual([expect.stringContaining('0x9')]);
    zk.write([{ type: 'delete', path: '/a' }]);
    expect((await state.poll()).at(-1)).toEqual({ closedSessionId: 9n });
  });
});

describe('a ZooKeeper 3.4 that has no snapshot yet', () => {
  function young(size: number, elections = 0): FakeEnsemble {
    const zk = new FakeEnsemble({ size, isOld: true });
    zk.leader.set('/zookeeper/config', null);
    for (let done = 0; done < elections; done += 1) zk.elect();
    zk.write([create('/a'), create('/a/b')]);
    for (const server of zk.servers) server.rollLog();
    zk.write([create('/c')]);
    for (const { files } of zk.servers) files.delete('snapshot.0');
    return zk;
  }

  test.each([1, 3])('is converted from its log (%i servers)', async (size) => {
    const zk = young(size);
    expectState(await ZooKeeperState.load(zk.servers), zk.leader);
  });

  test.each([
    ['its first log is gone', 1, 0, 'log.1'],
    ['its log starts in the second epoch', 3, 1, ''],
    ["only a member's dataLogDir is given", 3, 0, 'currentEpoch'],
  ])('is refused if %s', async (_, size, elections, deleted) => {
    const { servers } = young(size, elections);
    for (const { files } of servers) files.delete(deleted);
    expect(await refusalOf(ZooKeeperState.load(servers))).toMatchObject({ code: 'no-data' });
  });
});

describe('logs', () => {
  function threeRecords(): { zk: FakeEnsemble; server: FakeServer; log: Buffer; ends: number[] } {
    const { zk, server } = standalone();
    const ends = [16];
    for (const path of ['/a', '/b', '/c']) {
      zk.write([create(path, 'B is the end marker')]);
      ends.push(fileOf(server, 'log.1').length - server.paddingBytes);
    }
    return { zk, server, log: fileOf(server, 'log.1'), ends };
  }

  test('every changed byte of a record is refused with the offset of that record', async () => {
    const { zk, server, log, ends } = threeRecords();
    for (let at = 16; at < (ends[3] ?? 0); at += 1) {
      server.files.set('log.1', Buffer.from(log.map((byte, index) => (index === at ? byte ^ 0x01 : byte))));
      const offset = ends.filter((end) => end <= at).at(-1);
      expect(await refusalOf(ZooKeeperState.load(zk.servers))).toMatchObject({ code: 'damaged', file: 'zk1/log.1', offset });
    }
  });

  test.each([0, 4096])('a last record that is cut short is ignored (padding: %i)', async (padding) => {
    const { zk, server, log, ends } = threeRecords();
    for (
      let length = ends[2] ?? 0;
      length < (ends[3] ?? 0);
      length += length < (ends[2] ?? 0) + 13 || length > (ends[3] ?? 0) - 13 ? 1 : 11
    ) {
      server.files.set('log.1', Buffer.concat([log.subarray(0, length), Buffer.alloc(padding)]));
      expect((await ZooKeeperState.load(zk.servers)).lastZxid).toBe(2);
    }
    const state = await ZooKeeperState.load(zk.servers);
    await state.finalRead();
    expect(state.warnings).toEqual([expect.stringContaining(`partly written record at offset ${ends[2]}`)]);
  });

  test.each([100, 5_000_000])('records behind %i zeros are damage, not padding', async (zeros) => {
    const { zk, server, log, ends } = threeRecords();
    server.files.set('log.1', Buffer.concat([log.subarray(0, ends[1]), Buffer.alloc(zeros), log.subarray(ends[2])]));
    expect(await refusalOf(ZooKeeperState.load(zk.servers))).toMatchObject({ code: 'damaged', offset: ends[1] });
  });

  test.each([0, 16, 4096])('a newest log of %i bytes without records is skipped', async (length) => {
    const { zk, server, log } = threeRecords();
    server.files.set('log.4', Buffer.concat([log.subarray(0, 16), Buffer.alloc(4096)]).subarray(0, length));
    expectState(await ZooKeeperState.load(zk.servers), zk.leader);
  });

  test('a transaction that was logged twice is applied once', async () => {
    const { zk, server } = standalone();
    const transactions = [create('/a'), create('/a/b'), create('/c')].map((request) => zk.leader.propose(request));
    for (const index of [0, 1, 0, 1, 2]) server.append(transactions[index] as (typeof transactions)[0]);
    expectState(await ZooKeeperState.load(zk.servers), zk.leader);
  });

  test.each([
    ['a write to the root', { type: 'setData', path: '/', data: '' }, /wrong one after some writes/],
    ['a non-ASCII path', create('/ü'), /locale/],
  ] as const)('a digest that ZooKeeper may have miscalculated is only a warning, until one matches: %s', async (_, request, warning) => {
    const { zk, server } = standalone();
    zk.write([create('/a')]);
    const { zxid, body } = zk.leader.propose(request);
    server.append({ zxid, body: body.fill(0, -8) });
    const state = await ZooKeeperState.load(zk.servers);
    expect(state.warnings).toEqual([expect.stringMatching(warning)]);
    zk.write([create('/b')]);
    await state.poll();
    expect(state.warnings).toEqual([]);
  });

  test('an unknown transaction type is refused', async () => {
    const { zk, server } = standalone();
    const transaction = zk.leader.propose(create('/a'));
    transaction.body[31] = 99;
    server.append(transaction);
    expect(await refusalOf(ZooKeeperState.load(zk.servers))).toMatchObject({ code: 'unsupported', file: 'zk1/log.1', offset: 16 });
  });

  test('a missing log is a gap, unless another server has it', async () => {
    const zk = new FakeEnsemble();
    for (const path of ['/a', '/b', '/c']) {
      zk.write([create(path)]);
      for (const server of zk.servers) server.rollLog();
    }
    zk.servers[0]?.files.delete('log.100000002');
    const refusal = await refusalOf(ZooKeeperState.load(zk.servers.slice(0, 1)));
    expect(refusal).toMatchObject({ code: 'gap', message: expect.stringContaining('missing after 0x100000001') as string });
    expectState(await ZooKeeperState.load(zk.servers), zk.leader);
  });

  test.each([
    [false, /does not match the digest/],
    [true, /takes the cversion of "\/" from 1 to 3/],
  ])("a missing log at an epoch's end is noticed, and can be forced (3.5: %s)", async (isOld, message) => {
    const zk = new FakeEnsemble({ isOld });
    zk.write([create('/a')]);
    zk.write([create('/lost')], []);
    zk.elect();
    zk.write([create('/b')]);
    expect(await refusalOf(ZooKeeperState.load(zk.servers))).toMatchObject({
      code: 'digest',
      message: expect.stringMatching(message) as string,
    });
    expect((await ZooKeeperState.load(zk.servers, { force: true })).warnings).toEqual([expect.stringMatching(message)]);
  });
});

test('znodes are listed by czxid and then by path length, across epochs', async () => {
  const zk = new FakeEnsemble();
  const paths = Array.from({ length: 2100 }, (_, index) => `/n${2100 - index}`);
  zk.write(paths.map((path) => create(path)));
  zk.elect();
  zk.write([{ type: 'multi', parts: [create('/long-name'), create('/z'), create('/z/y')] }]);
  const listed = [...(await ZooKeeperState.load(zk.servers)).znodes()].map(({ path }) => path);
  expect(listed).toEqual(['/', '/zookeeper', '/zookeeper/quota', '/zookeeper/config', ...paths, '/z', '/z/y', '/long-name']);
});

test('a load reports each stage, and can be aborted while a server does not respond', async () => {
  const { zk, server } = standalone();
  zk.write([create('/a')]);
  const reports: LoadProgress[] = [];
  await ZooKeeperState.load(zk.servers, { onProgress: (progress) => reports.push(progress) });
  expect([...new Set(reports.map(({ stage }) => stage))]).toEqual(['snapshot', 'logs', 'index']);
  expect(reports.at(-1)).toMatchObject({ done: 5, total: 5, znodes: 5 });

  const controller = new AbortController();
  server.read = (): Promise<never> => {
    controller.abort(new Error('interrupted'));
    return new Promise(() => undefined);
  };
  await expect(ZooKeeperState.load(zk.servers, { signal: controller.signal })).rejects.toThrow('interrupted');
});
