import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove as runGrove } from '../../cluster/grove-command';
import { recover, type RecoverResult } from '../../cluster/recover-command';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';

jest.setTimeout(60_000);

describe('permanent loss of two of three replicas', () => {
  let cluster: GroveCluster;
  const acknowledged: string[] = [];
  let newestZxid = 0;

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'recovery' });
    const client = await connect({ endpoints: cluster.endpoints() });
    await Promise.all(
      Array.from({ length: 2_000 }, async (_, n) => {
        const path = `/acknowledged-${n}`;
        const { stat } = await client.create(path, Buffer.from(`data ${n}`));
        acknowledged.push(path);
        newestZxid = Math.max(newestZxid, stat.czxid);
      }),
    );
    await client.create('/mine', Buffer.from('x'), { ephemeral: true });
    await client.close();
  });

  afterAll(() => cluster.close());

  test('recover refuses to run while other replicas respond, and explains what to do', async () => {
    await cluster.kill(1);
    const ended = await recover(cluster, 1);
    expect(ended).toMatchObject({ code: 1, out: '' });
    expect(ended.output).toMatch(/replica [23] is running at .* and has data.*start this replica with an empty data directory/s);
  });

  test('recover rejects the data directory of a different replica ID', async () => {
    await cluster.kill(2);
    renameSync(cluster.dataDirectory(2), `${cluster.dataDirectory(1)}.other`);
    renameSync(cluster.dataDirectory(1), `${cluster.dataDirectory(1)}.own`);
    renameSync(`${cluster.dataDirectory(1)}.other`, cluster.dataDirectory(1));
    await cluster.kill(3).catch(() => undefined);
    const ended = await recover(cluster, 1);
    expect(ended.code).toBe(1);
    expect(ended.output).toContain('belongs to replica 2; recover and start it with --replica 2');
    renameSync(cluster.dataDirectory(1), cluster.dataDirectory(2));
    renameSync(`${cluster.dataDirectory(1)}.own`, cluster.dataDirectory(1));
    for (const id of [1, 2, 3]) cluster.startReplica(id);
    await cluster.waitReady();
  });

  test('recover does not touch a data directory that is in use', async () => {
    const ended = await recover(cluster, 1, '--force');
    expect(ended.code).toBe(1);
    expect(ended.output).toContain('is in use; stop the replica that uses it');
    expect(cluster.isRunning(1)).toBe(true);
  });

  test('the surviving replica can be read immediately', async () => {
    await until('all replicas have applied the writes', 10_000, async () => {
      const states = await Promise.all(cluster.ids.map((id) => cluster.status(id)));
      return new Set(states.map(({ appliedIndex }) => appliedIndex)).size === 1;
    });
    // Wait before killing the replicas, because an idle cluster takes up to two seconds to persist its progress.
    await new Promise((done) => setTimeout(done, 2_500));
    await cluster.killAll();
    cluster.startReplica(2);
    await until(
      'it has applied what it has',
      10_000,
      async () => (await cluster.status(2).catch(() => null))?.znodes === acknowledged.length + 4,
    );
    await expect(grove(['get', '/acknowledged-7', '--endpoints', cluster.endpoint(2)])).rejects.toThrow('no leader: ');
    const client = await connect({ endpoints: cluster.endpoints([2]), allowReadOnly: true });
    expect(Buffer.from((await client.getData('/acknowledged-7')).data).toString()).toBe('data 7');
    await client.close();
    await cluster.kill(2);
  });

  test('Ctrl-C leaves the existing data in place, and says so', async () => {
    const before = readdirSync(cluster.dataDirectory(2));
    const child = spawn(process.execPath, [REPLICA_PROGRAM, 'recover', ...cluster.settings(2)]);
    let output = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      if (output === '') child.kill('SIGINT');
      output += text;
    });
    expect(await once(child, 'close')).toEqual([null, 'SIGINT']);
    expect(output).toContain('interrupted; the existing data was not replaced');
    expect(readdirSync(cluster.dataDirectory(2))).toEqual(before);
  });

  test('the survivor bootstraps a new cluster with all its writes, and the others join with empty data directories', async () => {
    for (const id of [1, 3]) renameSync(cluster.dataDirectory(id), `${cluster.dataDirectory(id)}.lost`);
    const ended = await recover(cluster, 2);
    expect(ended.output).not.toContain('grove-replica recover:');
    expect(ended.code).toBe(0);
    expect(ended.out).toContain(`contains ${acknowledged.length + 4} znodes`);
    expect(ended.out).toContain('Possibly lost: any later writes that replica 1 and replica 3 committed without this replica.');
    cluster.startReplica(2);
    await cluster.waitReady([2]);
    cluster.startReplica(1);
    cluster.startReplica(3);
    await cluster.waitReady();
    await until('all replicas are voters', 20_000, async () => (await cluster.status(1)).members.filter(({ voter }) => voter).length === 3);
    const client = await connect({ endpoints: cluster.endpoints([3]) });
    const found = await Promise.all(acknowledged.map((path) => client.exists(path)));
    expect(found.filter((stat) => stat === null)).toEqual([]);
    expect(await client.exists('/mine')).toBeNull();
    const { stat } = await client.create('/after', Buffer.from(''));
    expect(stat.czxid).toBeGreaterThan(newestZxid + 2 ** 40 - 1);
    await client.close();
  });

  test('lost members that return with their old data directories are rejected and do not disrupt the cluster', async () => {
    const { term } = await cluster.status(2);
    for (const id of [1, 3]) {
      await cluster.stopReplica(id);
      renameSync(cluster.dataDirectory(id), `${cluster.dataDirectory(id)}.new`);
      renameSync(`${cluster.dataDirectory(id)}.lost`, cluster.dataDirectory(id));
    }
    cluster.startReplica(1);
    cluster.startReplica(3);
    for (const id of [1, 3]) {
      await cluster.waitExit(id, 15_000);
      expect(cluster.readLog(id)).toContain('this data directory predates a recovery of the cluster');
      rmSync(cluster.dataDirectory(id), { recursive: true });
      renameSync(`${cluster.dataDirectory(id)}.new`, cluster.dataDirectory(id));
    }
    expect(cluster.isRunning(2)).toBe(true);
    // After restarting with their new data directories, the two replicas rejoin as members.
    cluster.startReplica(1);
    cluster.startReplica(3);
    await cluster.waitReady();
    const client = await connect({ endpoints: cluster.endpoints() });
    expect(await client.exists('/after')).not.toBeNull();
    await client.close();
    expect((await cluster.status(2)).term).toBeLessThan(term + 10);
    const kept = readdirSync(cluster.dataDirectory(2)).filter((name) => name.startsWith('before-recovery-'));
    expect(kept).toHaveLength(1);
    expect(readdirSync(join(cluster.dataDirectory(2), kept[0] ?? ''))).toContain('log');
  });
});

test('a backup bootstraps a new cluster without affecting the old cluster, which is still running', async () => {
  const superuser = `super:${createHash('sha1').update('super:secret').digest('base64')}`;
  const old = await GroveCluster.start({ name: 'recovery-old', flags: { 'superuser-digest': superuser } });
  const fresh = await GroveCluster.make({ name: 'recovery-new' });
  try {
    const client = await connect({ endpoints: old.endpoints() });
    await client.create('/kept', 'data');
    await client.create('/mine', 'x', { ephemeral: true });
    const backup = join(old.directory, 'saved.backup');
    await grove(['backup', 'save', backup, '--endpoints', old.endpoints().join(','), '--auth', 'digest:super:secret']);
    const { stat } = await client.create('/later', 'data');

    rmSync(fresh.dataDirectory(1), { recursive: true, force: true });
    const first = await recover(fresh, 1, '--from', backup);
    // Recover a second time from the same file. The new cluster must not reuse any zxid that the first recovered cluster may have issued.
    const ended = await recover(fresh, 1, '--from', backup);
    expect(ended).toMatchObject({ code: 0 });
    expect(beginningOf(ended)).toBeGreaterThan(beginningOf(first));
    expect(ended.out).toContain('znodes of cluster grove, up to zxid');
    expect(ended.out).toContain('Sessions closed: 1. Ephemeral znodes deleted: 1.');
    fresh.startAll();
    await fresh.waitReady();
    const reader = await connect({ endpoints: fresh.endpoints([2]) });
    expect((await reader.getData('/kept')).data?.toString()).toBe('data');
    expect(await reader.exists('/mine')).toBeNull();
    expect(await reader.exists('/later')).toBeNull();
    expect((await reader.create('/new', '')).stat.czxid).toBeGreaterThan(stat.czxid + 2 ** 39);
    // The old cluster is unaffected: it still has the same session and ephemeral znode.
    expect(await client.exists('/mine')).not.toBeNull();
    expect(await client.exists('/new')).toBeNull();
    await Promise.all([reader.close(), client.close()]);
  } finally {
    await Promise.all([old.close(), fresh.close()]);
  }
});

describe('a second recovery from the same backup', () => {
  const flags = { 'superuser-digest': `super:${createHash('sha1').update('super:secret').digest('base64')}` };
  const auth = ['--auth', 'digest:super:secret'];
  let cluster: GroveCluster;
  let backup = '';

  async function joinEmpty(): Promise<void> {
    for (const id of [2, 3]) {
      rmSync(cluster.dataDirectory(id), { recursive: true });
      cluster.startReplica(id);
    }
    await cluster.waitReady();
    await until('all replicas know three voters', 20_000, async () => {
      const states = await Promise.all(cluster.ids.map((id) => cluster.status(id)));
      return states.every(({ members }) => members.filter(({ voter }) => voter).length === 3);
    });
  }

  async function recoverFirst(...args: string[]): Promise<void> {
    expect(await recover(cluster, 1, '--from', backup, ...args)).toMatchObject({ code: 0 });
    cluster.startReplica(1);
    await cluster.waitReady([1]);
  }

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'recovery-twice', flags });
    backup = join(cluster.directory, 'saved.backup');
    await grove(['backup', 'save', backup, '--endpoints', cluster.endpoints().join(','), ...auth]);
    await cluster.killAll();
    await recoverFirst();
    await joinEmpty();
  });

  afterAll(() => cluster.close());

  test('makes the replicas of the first recovery exit', async () => {
    await cluster.killAll();
    await recoverFirst();
    for (const id of [2, 3]) cluster.startReplica(id);
    for (const id of [2, 3]) {
      await cluster.waitExit(id, 15_000);
      expect(cluster.readLog(id)).toContain('this data directory predates a recovery of the cluster');
    }
    // They must not form a quorum of their own while the recovered replica is down.
    await cluster.stopReplica(1);
    for (const id of [2, 3]) cluster.startReplica(id);
    for (const id of [2, 3]) {
      await cluster.waitExit(id, 15_000);
      expect(cluster.readLog(id)).toContain('If that recovery was a mistake');
    }
    cluster.startReplica(1);
    await joinEmpty();
  });

  test('fails grove check if it was forced while the other replicas kept their quorum', async () => {
    await cluster.kill(1);
    await recoverFirst('--force');
    await cluster.waitReady();
    const checked = await runGrove(cluster.endpoints(), 'check', ...auth);
    expect(checked).toMatchObject({ code: 1, out: expect.stringContaining('Replica 1 has the most recent recovery') as string });
  });
});

function beginningOf({ out }: RecoverResult): number {
  return Number(/starts at zxid (\d+)/.exec(out)?.[1]);
}

function grove(args: readonly string[]): Promise<void> {
  return new Promise((done, fail) => {
    execFile(process.execPath, [join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'), ...args], (error) => {
      if (error === null) done();
      else fail(new Error(error.message));
    });
  });
}

test('a recovery starts a million sequence numbers above the directory that it replaces, and above those set aside', async () => {
  const cluster = await GroveCluster.start({ name: 'recovery-counters', replicas: 1 });
  const nextNumber = async (): Promise<number> => {
    const client = await connect({ endpoints: cluster.endpoints() });
    const { path } = await client.create('/item-', '', { sequential: true });
    await client.close();
    await cluster.kill(1);
    return Number(path.slice(-10));
  };
  try {
    const directory = cluster.dataDirectory(1);
    const copy = `${directory}.copy`;
    let previous = await nextNumber();
    cpSync(directory, copy, { recursive: true });
    for (const isSetAside of [false, false, true]) {
      if (isSetAside) {
        cpSync(directory, `${directory}.last`, { recursive: true });
        rmSync(directory, { recursive: true });
        cpSync(`${directory}.last`, join(directory, 'before-recovery-1'), { recursive: true });
      }
      expect((await recover(cluster, 1, '--from', copy)).code).toBe(0);
      cluster.startReplica(1);
      await cluster.waitReady();
      const number = await nextNumber();
      expect(number).toBeGreaterThan(previous + 1_000_000);
      previous = number;
    }
  } finally {
    await cluster.close();
  }
});

test('a recovery prints its jump of the sequence counters, a retry does not repeat it, and --keep-sequences declines it', async () => {
  const cluster = await GroveCluster.start({ name: 'recovery-retry', replicas: 1 });
  const nextNumbers = async (): Promise<number[]> => {
    const client = await connect({ endpoints: cluster.endpoints() });
    const created = [];
    for (const parent of ['/queue', `/new-${cluster.pid(1)}`])
      created.push(await client.create(`${parent}/item-`, '', { sequential: true, parents: true }));
    await client.close();
    await cluster.kill(1);
    return created.map(({ path }) => Number(path.slice(-10)));
  };
  const start = async (): Promise<void> => {
    cluster.startReplica(1);
    await cluster.waitReady();
  };
  try {
    const copy = `${cluster.dataDirectory(1)}.copy`;
    expect(await nextNumbers()).toEqual([0, 0]);
    cpSync(cluster.dataDirectory(1), copy, { recursive: true });
    const { out } = await recover(cluster, 1, '--from', copy);
    const jump = Number(/advanced by (\d+)/.exec(out)?.[1]);
    expect(jump).toBeGreaterThanOrEqual(1_000_000);
    expect(out).toContain(`numbers start at ${jump}.`);
    expect((await recover(cluster, 1, '--from', copy)).out).toContain(`advanced by ${jump},`);
    await start();
    await cluster.kill(1);
    expect((await recover(cluster, 1)).out).toContain('not advanced again');
    await start();
    expect(await nextNumbers()).toEqual([jump + 1, jump]);

    expect((await recover(cluster, 1, '--from', copy, '--keep-sequences')).out).toContain('Sequence counters are unchanged');
    await start();
    expect(await nextNumbers()).toEqual([1, 0]);
  } finally {
    await cluster.close();
  }
}, 180_000);
