import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { withCluster } from '../../cluster/with-cluster';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { runProgram } from './run-program';

/** Tests membership changes through the reconfig API of ZooKeeper clients. */
const PASSWORD = 'super:secret';
const python = ['/usr/bin/python3', 'python3'].find((file) => spawnSync(file, ['-c', 'import kazoo']).status === 0);
const shell = installedZooKeeper();

/**
 * The ID of a spare replica that is never started. Its ports are reserved, so a member that dials it never connects to an address outside
 * the test.
 */
const SPARE = 4;

/** Returns the reconfig line that adds the spare replica as server `id`, and the line that /zookeeper/config must contain afterwards. */
function serverLines(cluster: GroveCluster, id: number): { readonly requested: string; readonly listed: string } {
  const peerAddress = cluster.peerAddress(SPARE);
  const peerPort = Number(peerAddress.split(':')[1]);
  const clientAddress = cluster.zooKeeperEndpoints()[SPARE - 1] ?? '';
  return {
    requested: `server.${id}=${peerAddress}:${peerPort};${clientAddress.split(':')[1]}`,
    // Grove has no election port. It ignores the requested election port and reports the peer port plus 1 instead.
    listed: `server.${id}=${peerAddress}:${peerPort + 1}:observer;${clientAddress}`,
  };
}

async function byKazoo(python: string, cluster: GroveCluster): Promise<void> {
  const [endpoint = ''] = cluster.zooKeeperEndpoints();
  const { requested, listed } = serverLines(cluster, 8);
  const program = join(repositoryRoot, 'test', 'clients', 'zookeeper', 'kazoo_reconfig.py');
  const { code, output } = await runProgram({
    file: python,
    args: [program, endpoint, PASSWORD, requested, listed],
  });
  expect({ code, oks: output.split('\n').filter((line) => line.startsWith('ok ')).length, output }).toMatchObject({ code: 0, oks: 4 });
}

/** Runs the commands in the ZooKeeper CLI and returns its output. */
async function typed(classPath: string, endpoint: string, commands: readonly string[]): Promise<string> {
  const main = ['org.apache.zookeeper.ZooKeeperMain', '-server', endpoint, '-waitforconnection'];
  const args = ['-XX:TieredStopAtLevel=1', '-cp', classPath, ...main];
  const { output } = await runProgram({ file: 'java', args, input: `${commands.join('\n')}\nquit\n` });
  return output;
}

async function byShell(classPath: string, cluster: GroveCluster): Promise<void> {
  const [, endpoint = ''] = cluster.zooKeeperEndpoints();
  const { requested, listed } = serverLines(cluster, 9);
  const added = await typed(classPath, endpoint, [
    `reconfig -add ${requested}`,
    `addauth digest ${PASSWORD}`,
    `reconfig -add ${requested}`,
  ]);
  expect(added).toMatch(/NoAuth|Insufficient permission/);
  const [, list = ''] = added.split('Committed new configuration:');
  const members = list.split('\n').filter((line) => line.startsWith('server.'));
  expect(members).toHaveLength(4);
  expect(members).toContain(listed);
  const [, version = ''] = /^version=([0-9a-f]+)/m.exec(list) ?? [];
  const removed = await typed(classPath, endpoint, [
    `addauth digest ${PASSWORD}`,
    `reconfig -members ${members.join(',')}`,
    `reconfig -v ${version} -remove 9`,
    'config',
  ]);
  const [, same = '', after = ''] = removed.split('Committed new configuration:');
  expect(same.split('\n').filter((line) => line.startsWith('server.'))).toEqual(members);
  // The members are printed twice: once in the reconfig response, and once by the `config` command.
  const left = members.filter((line) => !line.startsWith('server.9='));
  expect(after.split('\n').filter((line) => line.startsWith('server.'))).toEqual([...left, ...left]);
}

describe('membership changes from ZooKeeper clients', () => {
  const clients: [string, ((cluster: GroveCluster) => Promise<void>) | string][] = [
    ['kazoo', python === undefined ? 'no Python with kazoo' : (cluster) => byKazoo(python, cluster)],
    ["ZooKeeper's command line", 'missing' in shell ? shell.missing : (cluster) => byShell(shell.classPath, cluster)],
  ];
  for (const [name, run] of clients) if (typeof run === 'string') test.skip(`${name} (${run})`, () => undefined);
  const runnable = clients.flatMap(([name, run]) => (typeof run === 'string' ? [] : [{ name, run }]));
  if (runnable.length === 0) return;

  test(
    runnable.map(({ name }) => name).join(', '),
    async () => {
      const superuser = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;
      const env = { GROVE_ZOOKEEPER_RECONFIG: 'true' };
      await withCluster(
        { name: 'reconfig', replicas: SPARE, initialMemberCount: 3, zooKeeper: true, flags: { 'superuser-digest': superuser }, env },
        async (cluster) => {
          // Run sequentially, because concurrent membership changes are rejected.
          for (const { run } of runnable) await run(cluster);
        },
      );
    },
    120_000,
  );
});
