import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ErrorCode, changeMembers, listMembers } from '@grove/typescript';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { WriteLoad, missingWrites } from '../../cluster/acknowledged-writes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const CLI_MAIN = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const PASSWORD = 'super:secret';
const SUPERUSER = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;
const auth = [{ scheme: 'digest', credential: PASSWORD }];
const INITIAL_MEMBERS = 3;
const ADDED = 4;

const run = promisify(execFile);

async function grove(endpoint: string, ...args: string[]): Promise<string> {
  const { stdout } = await run(process.execPath, [CLI_MAIN, '--endpoints', endpoint, '--auth', `digest:${PASSWORD}`, ...args]);
  return stdout;
}

function votersSeenBy(cluster: GroveCluster, id: number): Promise<string> {
  return cluster.status(id).then(({ members }) =>
    members
      .filter(({ voter }) => voter)
      .map((member) => member.id)
      .join(),
  );
}

test('writes on an unaffected replica never fail while a fourth replica is added and then the leader and a dead replica are removed', async () => {
  const options = {
    name: 'membership',
    replicas: INITIAL_MEMBERS + 1,
    initialMemberCount: INITIAL_MEMBERS,
    zooKeeper: true,
    flags: { 'superuser-digest': SUPERUSER },
    env: { GROVE_ZOOKEEPER_RECONFIG: 'true' },
  };
  await withCluster(options, async (cluster) => {
    const leader = await cluster.leader();
    const [stays = 0, dies = 0] = [1, 2, 3].filter((id) => id !== leader);
    const at = cluster.endpoint(stays);
    const client = new UnaryClient(at);
    await client.create('/load');
    client.close();
    const load = new WriteLoad({ endpoints: [at], closed: cluster.closed, root: '/load', workers: 4, dataBytes: 100 });
    const writesGoOn = (): Promise<boolean> => {
      const { size } = load.acknowledged;
      return until('writes continue', 10_000, () => load.acknowledged.size > size + 50);
    };
    await writesGoOn();

    cluster.startReplica(ADDED);
    await expect(changeMembers([at], { version: null, joining: [], leaving: [dies], members: null })).rejects.toMatchObject({
      code: ErrorCode.NOAUTH,
    });
    const list = await grove(at, 'member', 'add', `${ADDED}=${cluster.peerAddress(ADDED)}/${cluster.endpoint(ADDED)}`);
    expect(list).toContain(`${ADDED}        awaited  ${cluster.peerAddress(ADDED)}  ${cluster.endpoint(ADDED)}`);
    await until('the new replica is a voter', 20_000, async () => (await votersSeenBy(cluster, stays)) === '1,2,3,4');
    await cluster.waitReady();
    await writesGoOn();

    // Send the request through the new replica, whose `--members` flag lists all replicas.
    const before = await listMembers([cluster.endpoint(ADDED)]);
    const change = { version: before.version, joining: [], leaving: [leader], members: null };
    const after = await changeMembers([cluster.endpoint(ADDED)], change, { auth });
    expect(after.members.map(({ replica }) => replica)).toEqual([stays, dies, ADDED].sort());
    await expect(changeMembers([at], change, { auth })).rejects.toMatchObject({ code: ErrorCode.BADVERSION });
    expect(await cluster.leader()).not.toBe(leader);
    await writesGoOn();
    await until('the removed replica is no longer ready', 10_000, async () => !(await cluster.status(leader)).ready);
    await cluster.stopReplica(leader);

    // Kill one of the original replicas. With only two of three voters up, writes succeed only if the new replica counts towards the
    // quorum.
    await cluster.kill(dies);
    await writesGoOn();
    await removeByZooKeeper(cluster, stays, dies);
    await writesGoOn();
    await load.stop();
    expect([...load.failures]).toEqual([]);
    expect(await missingWrites(cluster.endpoint(ADDED), load.acknowledged)).toEqual([]);
    expect(await votersSeenBy(cluster, ADDED)).toBe([stays, ADDED].join());
  });
}, 90_000);

test('writes on the remaining original replica never fail while one command replaces two of three voters, including the leader', async () => {
  const options = {
    name: 'replacement',
    replicas: INITIAL_MEMBERS + 2,
    initialMemberCount: INITIAL_MEMBERS,
    flags: { 'superuser-digest': SUPERUSER },
  };
  await withCluster(options, async (cluster) => {
    const leader = await cluster.leader();
    const [stays = 0, other = 0] = [1, 2, 3].filter((id) => id !== leader);
    const at = cluster.endpoint(stays);
    const client = new UnaryClient(at);
    await client.create('/load');
    client.close();
    const load = new WriteLoad({ endpoints: [at], closed: cluster.closed, root: '/load', workers: 4, dataBytes: 100 });
    const added = [4, 5].map((id) => `${id}=${cluster.peerAddress(id)}/${cluster.endpoint(id)}`);
    const command = ['member', 'add', ...added, '--replace', String(leader), String(other)];
    expect(await grove(at, ...command, '--dry-run')).toContain('replaced');
    expect((await listMembers([at])).version).toBe(0);

    await grove(at, ...command);
    for (const id of [4, 5]) cluster.startReplica(id);
    await until(
      'the new replicas have replaced the old voters',
      30_000,
      async () => (await votersSeenBy(cluster, stays)) === [stays, 4, 5].join(),
    );
    await until('both removed replicas are no longer ready', 10_000, async () => {
      const states = await Promise.all([leader, other].map((id) => cluster.status(id)));
      return states.every(({ ready }) => !ready);
    });
    for (const id of [leader, other]) await cluster.stopReplica(id);
    const { size } = load.acknowledged;
    await until('writes continue', 10_000, () => load.acknowledged.size > size + 50);

    // The replica keeps working after demotion to observer and promotion back to voter.
    await grove(at, 'member', 'demote', '4');
    expect(await grove(at, 'member', 'list')).toContain('4        observer');
    expect(await grove(cluster.endpoint(4), 'status')).toContain('observer');
    await grove(at, 'member', 'promote', '4');
    await until('the replica is a voter again', 10_000, async () => (await votersSeenBy(cluster, stays)) === [stays, 4, 5].join());
    await load.stop();
    expect([...load.failures]).toEqual([]);
    expect(await missingWrites(cluster.endpoint(5), load.acknowledged)).toEqual([]);
  });
}, 90_000);

/** Removes a member with a ZooKeeper reconfig request. */
async function removeByZooKeeper(cluster: GroveCluster, by: number, removedId: number): Promise<void> {
  const port = Number(cluster.zooKeeperEndpoints()[by - 1]?.split(':')[1]);
  const socket = connectTcp(port, '127.0.0.1');
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  try {
    await client.connect({ timeoutMs: 4_000 });
    const reconfig = { type: 'reconfig', joining: null, leaving: String(removedId), members: null, configId: -1n } as const;
    expect(await client.request(reconfig)).toMatchObject({ error: ErrorCode.NOAUTH });
    await client.request({ type: 'auth', scheme: 'digest', proof: Buffer.from(PASSWORD) });
    await client.request({ type: 'getData', path: '/zookeeper/config', watch: true });
    const reply = await client.request(reconfig);
    expect(reply?.error).toBe(0);
    const data = reply?.result?.type === 'reconfig' ? Buffer.from(reply.result.data ?? []).toString() : '';
    expect(data).toContain(`server.${by}=${cluster.peerAddress(by)}:`);
    expect(data).not.toContain(`server.${removedId}=`);
    const messageTypes = client.received.map(({ kind }) => kind);
    expect(messageTypes.indexOf('event')).toBe(messageTypes.length - 2);
    expect(await client.request({ type: 'getData', path: '/zookeeper/config', watch: false })).toMatchObject({
      result: { data: Buffer.from(data), stat: { mzxid: Number.parseInt(data.split('version=')[1] ?? '', 16) } },
    });
  } finally {
    socket.destroy();
  }
}
