import { spawnSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { withCluster } from '../../cluster/with-cluster';

const LOOPBACK = { address: '[::1]', launcher: [] };
const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

const hasIpv6 = Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === '::1'));
const it = hasIpv6 ? test : test.skip;

it('an IPv6-only cluster replicates, serves the client library and the CLI, and survives the loss of its leader (needs the IPv6 address ::1)', async () => {
  await withCluster({ name: 'ipv6', hostOf: () => LOOPBACK, zooKeeper: true }, async (cluster) => {
    const client = await connect({ endpoints: cluster.endpoints() });
    cluster.closed.addEventListener('abort', () => void client.close());
    await client.create('/by-library', Buffer.from('x'));
    await cluster.kill(await cluster.leader());
    await client.create('/after-a-loss', Buffer.from('x'));
    await client.close();
    const grove = (...args: string[]): string => {
      const { status, stdout, stderr } = spawnSync(process.execPath, [GROVE, '--endpoints', cluster.endpoints().join(','), ...args], {
        encoding: 'utf8',
      });
      expect({ status, stderr }).toMatchObject({ status: 0 });
      return stdout;
    };
    expect(grove('ls', '/').split('\n')).toEqual(expect.arrayContaining(['by-library', 'after-a-loss']));
    for (const id of cluster.ids) expect(grove('member', 'list')).toContain(cluster.peerAddress(id));
  });
}, 60_000);

it('a dual-stack listener accepts IPv4 clients on the same port, and ACLs match their IPv4 address (needs the IPv6 address ::1)', async () => {
  await withCluster({ name: 'dual-stack', replicas: 1, hostOf: () => LOOPBACK, flags: { 'listen-host': '::' } }, async (cluster) => {
    const byIpv6 = new UnaryClient(cluster.endpoint(1));
    const byIpv4 = new UnaryClient(cluster.endpoint(1).replace('[::1]', '127.0.0.1'));
    const acl = [{ rights: 31, identity: { scheme: 'ip', id: '127.0.0.0/8' } }];
    await byIpv4.create('/near', Buffer.from('x'), { acl });
    expect((await byIpv4.getData('/near')).data.toString()).toBe('x');
    await expect(byIpv6.getData('/near')).rejects.toMatchObject({ reason: 'NOAUTH' });
    byIpv6.close();
    byIpv4.close();
  });
}, 60_000);
