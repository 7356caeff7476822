import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, GroveError, connect, type GroveClient } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const MIB = 1024 * 1024;
const LARGE = Buffer.alloc(1_000_000, 1);

interface Run {
  readonly cluster: GroveCluster;
  readonly open: (count: number) => Promise<GroveClient[]>;
  /** Awaits a write that creates `path`, or none, and records whether it was acknowledged or refused. */
  readonly record: (write: Promise<unknown>, path?: string) => Promise<boolean>;
  /** Kills and restarts the leader, if the case includes a crash. */
  readonly disturb: () => Promise<void>;
}

const readLarge = { type: 'getData', path: '/large' } as const;

/** Every client makes one multi that reads 1 MB, retrying while it is throttled, and then stays idle. */
async function readInMultis({ cluster, open, record, disturb }: Run, count: number, addsData: boolean): Promise<void> {
  const clients = await open(count);
  await clients[0]?.create('/large', LARGE);
  const multis = clients.map(async (client, n) => {
    const write = addsData
      ? ({ type: 'create', path: `/small-${n}`, data: '' } as const)
      : ({ type: 'check', path: '/large', version: 0 } as const);
    while (!(await record(client.multi([write, readLarge]), addsData ? write.path : undefined))) await pause(1_000);
  });
  await Promise.all([...multis, disturb()]);
  await until('the idle sessions have released their results', 30_000, async () =>
    (await cluster.statuses()).every(({ memoryBytes }) => memoryBytes < 20 * MIB),
  );
  expect(await record(clients[0]?.create('/afterwards', '') ?? Promise.resolve(), '/afterwards')).toBe(true);
}

const loads: Record<string, (run: Run) => Promise<void>> = {
  'one multi with 1,800,000 missing parents': async ({ open, record, disturb }) => {
    const [client] = (await open(1)) as [GroveClient];
    const creates = (count: number, depth: number) =>
      Array.from(
        { length: count },
        (_, n) => ({ type: 'create', path: `/${depth}-${n}${'/a'.repeat(depth)}`, data: '', parents: true }) as const,
      );
    await expect(client.multi(creates(18_000, 100))).rejects.toThrow(/DATATOOLARGE.*limit is 50000/);
    expect(await record(client.multi(creates(490, 100)), '/100-489')).toBe(true);
    await disturb();
  },
  '282 idle clients whose multis have written and read': (run) => readInMultis(run, 282, true),
  '397 idle clients whose multis have only read': (run) => readInMultis(run, 397, false),
  '300 clients with four large creates in flight': async ({ cluster, open, record, disturb }) => {
    const clients = await open(300);
    const data = Buffer.alloc(500_000, 2);
    const isFull = (): Promise<boolean> =>
      cluster.statuses().then(
        (all) => all.some(({ refusedForMemory }) => refusedForMemory),
        () => false,
      );
    let isDone = false;
    const writers = clients.flatMap((client, n) =>
      [0, 1, 2, 3].map(async (lane) => {
        for (let at = 0; !isDone; at++) {
          const path = `/${n}-${lane}-${at}`;
          if (!(await record(client.create(path, data), path))) await pause(1_000);
        }
      }),
    );
    try {
      await disturb();
      await until('the cluster is full', 180_000, isFull);
      await pause(3_000);
    } finally {
      isDone = true;
      await Promise.all(writers);
    }
  },
};

const peakMibOf = (pid: number): number =>
  Math.round(Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024);

const cases = Object.keys(loads).flatMap((load) =>
  [512, 1024].flatMap((mib) => ['no fault', 'a leader crash'].map((fault) => ({ load, mib, fault }))),
);

(process.platform === 'linux' ? test : test.skip).each(cases)(
  'replicas stay within $mib MiB under $load, with $fault',
  async ({ load, mib, fault }) => {
    const nodeArgs = ['--require', join(repositoryRoot, 'test', 'cluster', 'container-size.cjs')];
    await withCluster({ name: 'container-memory', nodeArgs, env: { GROVE_TEST_CONTAINER_MIB: String(mib) } }, async (cluster) => {
      const clients: GroveClient[] = [];
      const acknowledged: string[] = [];
      const peaks: number[] = [];
      const refusals = new Map<string, number>();
      const open: Run['open'] = async (count) => {
        for (let n = 0; n < count; n++) clients.push(await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: 40_000 }));
        return clients;
      };
      const record: Run['record'] = (write, path) =>
        write.then(
          () => path === undefined || acknowledged.push(path) > 0,
          (error: unknown) => {
            const code = error instanceof GroveError && error.code === ErrorCode.THROTTLEDOP ? 'THROTTLEDOP' : String(error);
            refusals.set(code, (refusals.get(code) ?? 0) + 1);
            return false;
          },
        );
      const disturb = async (): Promise<void> => {
        if (fault === 'no fault') return;
        await pause(1_000);
        const leader = await cluster.leader();
        peaks.push(peakMibOf(cluster.pid(leader)));
        await cluster.kill(leader);
        cluster.startReplica(leader);
      };
      try {
        await loads[load]?.({ cluster, open, record, disturb });
        await cluster.waitReady(cluster.ids, 120_000);
        await cluster.waitSameDigest();
        peaks.push(...cluster.ids.map((id) => peakMibOf(cluster.pid(id))));
        const { term } = await cluster.status(1);
        console.log(
          `${load}, ${mib} MiB, ${fault}: peaks ${peaks.join(', ')} MiB, term ${term}, refusals ${JSON.stringify([...refusals])}`,
        );
        const { children } = await (clients[0] as GroveClient).getChildren('/', { consistency: 'linearizable' });
        expect(children.map((name) => `/${name}`)).toEqual(expect.arrayContaining(acknowledged));
        expect([...refusals.keys()].filter((code) => code !== 'THROTTLEDOP')).toEqual([]);
        expect(Math.max(...peaks)).toBeLessThan(mib);
      } finally {
        await Promise.allSettled(clients.map((client) => client.close()));
      }
    });
  },
  400_000,
);
