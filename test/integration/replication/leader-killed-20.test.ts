import { ErrorCode, GroveError, connect, type GroveClient } from '@grove/typescript';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const KILLS = 20;
const SESSIONS = 10;
/** Number of in-flight writes per session, for each of the three kinds of write. */
const IN_FLIGHT = 6;
/** The delay between a session's batches of writes. The load can be light, because the test checks outcomes rather than throughput. */
const PACE_MS = 100;
const SESSION_TIMEOUT_MS = 20_000;
const READS_IN_FLIGHT = 200;
const STEP_MS = 30_000;

// The test spends its time on starting replicas, which is slow on a busy machine. A hang is detected by the limit of each step instead.
jest.setTimeout((KILLS + 2) * STEP_MS);

/** The result of one write, as reported to the caller. */
interface WriteResult {
  readonly zxid: number;
  /** The error code, or 0 on success. */
  readonly code: number;
  /** For a create, the created path. */
  readonly path: string;
  /** For a setData, `expected` is the version that the request required, and `version` is the version after the write. */
  readonly expected: number;
  readonly version: number;
}

class Writer {
  /** The results of this session's writes, in the order in which the writes were sent. */
  readonly creates: WriteResult[] = [];
  readonly own: WriteResult[] = [];
  readonly contended: WriteResult[] = [];
  readonly unexpected: string[] = [];

  constructor(
    private readonly client: GroveClient,
    private readonly number: number,
  ) {
    client.onState((state) => {
      if (state === 'EXPIRED' || state === 'CLOSED') this.unexpected.push(`session ${number} is ${state}`);
    });
  }

  async prepare(): Promise<void> {
    await this.client.create(this.ownPath, Buffer.alloc(0));
  }

  /** Sends batches until stopped. Each batch is sent completely before any response is awaited. */
  async run(isStopped: () => boolean): Promise<void> {
    while (!isStopped()) {
      const version = this.own.length;
      const { stat } = await this.client.getData('/contended');
      const batch: Promise<void>[] = [];
      for (let n = 0; n < IN_FLIGHT; n++) {
        batch.push(this.record(this.creates, -1, this.client.create('/jobs/n-', Buffer.from(String(this.number)), { sequential: true })));
        batch.push(this.record(this.own, version + n, this.client.setData(this.ownPath, Buffer.from('x'), { version: version + n })));
        // Only the batch's first write to the shared znode expects the version that was read. The later writes expect an impossible version
        // and must be rejected.
        const expected = stat.version + (n === 0 ? 0 : 1_000_000 + n);
        batch.push(this.record(this.contended, expected, this.client.setData('/contended', Buffer.from('x'), { version: expected })));
      }
      await Promise.all(batch);
      await pause(PACE_MS);
    }
  }

  get ownPath(): string {
    return `/own/${this.number}`;
  }

  /** Records the result of a write at its position in send order, regardless of when the response arrives. */
  private async record(
    list: WriteResult[],
    expected: number,
    write: Promise<{ readonly zxid: number; readonly path?: string; readonly stat: { readonly version: number } }>,
  ): Promise<void> {
    const at = list.length;
    list.push({ zxid: 0, code: 1, path: '', expected, version: -1 });
    try {
      const { zxid, path, stat } = await write;
      list[at] = { zxid, code: 0, path: path ?? '', expected, version: stat.version };
    } catch (error) {
      if (!(error instanceof GroveError)) throw error;
      list[at] = { zxid: error.zxid, code: error.code, path: '', expected, version: -1 };
      if (list !== this.contended || error.code !== ErrorCode.BADVERSION) {
        this.unexpected.push(`session ${this.number} received ${error.message}`);
      }
    }
  }
}

describe(`the leader is killed ${KILLS} times while ${SESSIONS} sessions write`, () => {
  test('S45 every write is applied exactly once and its outcome is reported, without CONNECTIONLOSS', async () => {
    await withCluster({ name: 'leader-killed-20' }, async (cluster) => {
      const clients = await Promise.all(
        Array.from({ length: SESSIONS }, () => connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: SESSION_TIMEOUT_MS })),
      );
      const [first] = clients;
      if (first === undefined) throw new Error('no session');
      for (const path of ['/jobs', '/own', '/contended']) await first.create(path, Buffer.alloc(0));
      const writers = clients.map((client, n) => new Writer(client, n));
      await Promise.all(clients.map((client) => client.sync()));
      await Promise.all(writers.map((writer) => writer.prepare()));
      let stopped = false;
      const load = Promise.all(writers.map((writer) => writer.run(() => stopped || cluster.closed.aborted)));
      // This promise is awaited below. The empty handler prevents an unhandled rejection in the meantime.
      load.catch(() => undefined);

      for (let kill = 0; kill < KILLS; kill++) {
        const leader = await cluster.leader();
        const before = successes(writers);
        await cluster.kill(leader);
        cluster.startReplica(leader);
        await cluster.waitReady([leader]);
        await until('writes continue', 15_000, () => successes(writers) > before + SESSIONS * IN_FLIGHT);
      }
      stopped = true;
      await withinStep('the last writes are answered', load);

      expect(writers.flatMap((writer) => writer.unexpected)).toEqual([]);
      expect(successes(writers)).toBeGreaterThan(KILLS * SESSIONS * IN_FLIGHT);
      const reader = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: SESSION_TIMEOUT_MS });
      await withinStep('the results are checked', checkResults(reader, writers));
      await Promise.all([...clients, reader].map((client) => client.close()));
      await cluster.waitSameDigest();
    });
  });
});

async function withinStep(description: string, work: Promise<unknown>): Promise<void> {
  let isSettled = false;
  void Promise.allSettled([work]).then(() => (isSettled = true));
  await until(description, STEP_MS, () => isSettled);
  await work;
}

function successes(writers: readonly Writer[]): number {
  return writers.reduce((sum, writer) => sum + writer.creates.length + writer.own.length, 0);
}

async function checkResults(reader: GroveClient, writers: readonly Writer[]): Promise<void> {
  await reader.sync();
  // Each write has a unique zxid, and the zxids of a session follow its send order.
  const zxids = writers.flatMap(({ creates, own, contended }) => [...creates, ...own, ...contended].map(({ zxid }) => zxid));
  expect(new Set(zxids).size).toBe(zxids.length);
  expect(zxids.every((zxid) => zxid > 0)).toBe(true);
  for (const { creates, own, contended } of writers) {
    for (const list of [creates, own, contended]) {
      expect(list.every(({ zxid }, at) => at === 0 || zxid > (list[at - 1]?.zxid ?? 0))).toBe(true);
    }
  }

  // The sequence numbers of the created znodes have no gaps or duplicates, follow zxid order, and match the znodes in the tree.
  const creates = writers.flatMap((writer) => writer.creates).sort((one, other) => one.zxid - other.zxid);
  expect(creates.map(({ path }) => path)).toEqual(creates.map((_, n) => `/jobs/n-${String(n).padStart(10, '0')}`));
  const { children } = await reader.getChildren('/jobs');
  expect(children.toSorted()).toEqual(creates.map(({ path }) => path.slice('/jobs/'.length)));
  const left = creates.values();
  const wrong: string[] = [];
  await Promise.all(
    Array.from({ length: READS_IN_FLIGHT }, async () => {
      for (const { path, zxid } of left) {
        const stat = await reader.exists(path);
        if (stat?.czxid !== zxid) wrong.push(`${path} was made at ${zxid}, the tree says ${stat?.czxid ?? 'nothing'}`);
      }
    }),
  );
  expect(wrong).toEqual([]);

  // All pipelined conditional writes to a session's own znode matched their expected versions.
  for (const { own, ownPath } of writers) {
    expect(own.map(({ version }) => version)).toEqual(own.map((_, n) => n + 1));
    expect(await reader.exists(ownPath)).toMatchObject({ version: own.length, mzxid: own.at(-1)?.zxid });
  }

  // On the shared znode, each successful write produced the next version, and each rejected write had a version mismatch.
  const contended = writers.flatMap((writer) => writer.contended).sort((one, other) => one.zxid - other.zxid);
  let version = 0;
  let mzxid = 0;
  for (const { zxid, code, expected, version: writtenVersion } of contended) {
    if (code !== (expected === version ? 0 : ErrorCode.BADVERSION)) {
      wrong.push(`a write that expected version ${expected} returned ${code} at ${zxid}, when the version was ${version}`);
    }
    if (code !== 0) continue;
    version++;
    mzxid = zxid;
    if (writtenVersion !== version) wrong.push(`the write at ${zxid} made version ${version} and was told ${writtenVersion}`);
  }
  expect(wrong).toEqual([]);
  expect(version).toBeGreaterThan(KILLS);
  expect(await reader.exists('/contended')).toMatchObject({ version, mzxid });
}
