import { WriteLoad } from '../../cluster/acknowledged-writes';
import { grove } from '../../cluster/grove-command';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

test('grove leader transfer moves leadership to another replica under load', async () => {
  await withCluster({ name: 'leader' }, async (cluster) => {
    const leader = await cluster.leader();
    const client = new UnaryClient(cluster.endpoint(leader));
    await client.create('/load');
    client.close();
    const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 4, dataBytes: 100 });
    const [next = 0] = cluster.ids.filter((id) => id !== leader);
    const moved = await grove(cluster.endpoints(), 'leader', 'transfer', String(next));
    expect([moved.code, moved.out, moved.err]).toEqual([0, `replica ${next} is now the leader (previously replica ${leader})\n`, '']);
    const result = await grove([cluster.endpoint(leader)], 'leader', '--json');
    expect(JSON.parse(result.out)).toMatchObject({ leader: next });
    const before = load.acknowledged.size;
    await until('writes continue', 20_000, () => load.acknowledged.size > before + 50);
    await load.stop();
    expect(await grove(cluster.endpoints(), 'leader', 'transfer', '7')).toMatchObject({
      code: 1,
      err: expect.stringContaining('is not a voter') as string,
    });
  });
}, 60_000);
