import { join } from 'node:path';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { initializeCluster } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { until } from '../../cluster/until';

const WAIT_MS = 30_000;

test('an initialization names a difference between the replicas through gRPC, HTTP and the CLI, and succeeds once they agree', async () => {
  const cluster = await GroveCluster.make({ name: 'init', stableLeader: true, env: { GROVE_FORM: 'false' } });
  try {
    const file = (name: string): string => join(cluster.directory, 'tls', name);
    await grove(['unused:1'], 'tls', 'init', '127.0.0.1', '--dir', file(''));
    const secure = {
      'client-tls-cert': file('hosts/127.0.0.1/server.crt'),
      'client-tls-key': file('hosts/127.0.0.1/server.key'),
      'client-tls-ca': file('hosts/127.0.0.1/client-ca.crt'),
      'superuser-x509': 'CN=admin',
    };
    const anonymous = ['--tls-ca', file('clients/admin/ca.crt')];
    const admin = [...anonymous, '--tls-cert', file('clients/admin/client.crt'), '--tls-key', file('clients/admin/client.key')];
    const first = cluster.endpoint(1);
    const expectRefusals = async (difference: string): Promise<void> => {
      await until('replica 1 logs the difference', WAIT_MS, () => cluster.readLog(1).includes(difference));
      expect(await grove([first], '--timeout', '30s', 'init')).toMatchObject({
        code: 1,
        err: expect.stringContaining(difference) as string,
      });
      await expect(initializeCluster(first)).rejects.toThrow(difference);
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
      const response = await fetch(`http://${first}/grove.v1.MaintenanceService/InitializeCluster`, request);
      expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(difference)]);
    };

    cluster.startReplica(1, undefined, { members: `1=${cluster.peerAddress(1)}/${first}` });
    for (const id of [2, 3]) cluster.startReplica(id, undefined, secure);
    await expectRefusals('have different --members');
    expect(await grove([first], 'status')).toMatchObject({
      code: 1,
      err: expect.stringMatching(/replica 1: not up: .*`grove init`/) as string,
    });

    await cluster.kill(1);
    cluster.startReplica(1);
    await expectRefusals('replica 1 lacks client TLS');

    await cluster.kill(1);
    cluster.startReplica(1, undefined, secure);
    // The other replicas remember the old settings until the new process has connected, so this one is asked first.
    await until('replica 1 has found its peers', WAIT_MS, async () => {
      const { out } = await grove([first], ...admin, 'check');
      return out.includes('no-leader') && !out.includes('bootstrap-waiting');
    });
    expect(await grove(cluster.endpoints(), ...admin, '--timeout', '30s', 'init')).toMatchObject({ code: 0 });
    await cluster.waitReady();
    expect((await cluster.statuses()).map(({ featureLevel }) => featureLevel)).toEqual(Array(3).fill(FEATURE_LEVEL_NEWEST));
    expect(await grove(cluster.endpoints(), ...anonymous, 'create', '/a')).toMatchObject({ code: 1 });
    expect(await grove(cluster.endpoints(), ...admin, 'status')).toMatchObject({ code: 0, err: '' });
  } finally {
    await cluster.close();
  }
}, 120_000);
