import { connect } from '@grove/typescript';
import { grove } from '../../cluster/grove-command';
import { UnaryClient } from '../../cluster/unary-client';
import { withCluster } from '../../cluster/with-cluster';

interface TrafficReport {
  readonly clients: readonly { readonly address: string; readonly replica: number; readonly sessions: readonly number[] }[];
  readonly paths: readonly { readonly path: string; readonly readsPerSecond: number; readonly writesPerSecond: number }[];
}

test('grove top shows the busiest clients and paths across all replicas', async () => {
  await withCluster({ name: 'traffic', stableLeader: true }, async (cluster) => {
    const [first = '', second = ''] = cluster.endpoints();
    const reader = await connect({ endpoints: [first] });
    const writer = new UnaryClient(second);
    for (const path of ['/hot', '/warm', '/cold']) await reader.create(path, 'x');
    await Promise.all(Array.from({ length: 3_000 }, (_, n) => reader.getData(n % 100 === 0 ? '/cold' : '/hot')));
    for (let n = 0; n < 500; n++) await writer.setData('/warm', Buffer.from(`${n}`));

    const { code, out, err } = await grove(cluster.endpoints(), 'top', '--json');
    expect([code, err]).toEqual([0, '']);
    const { clients, paths } = JSON.parse(out) as TrafficReport;
    expect(paths.map(({ path }) => path)).toEqual(['/hot', '/warm', '/cold']);
    expect(paths.map(({ readsPerSecond, writesPerSecond }) => readsPerSecond > writesPerSecond)).toEqual([true, false, true]);
    expect(clients[0]).toMatchObject({ replica: 1, sessions: [reader.sessionId] });
    expect(clients[1]?.replica).toBe(2);

    const table = await grove([first], 'top', '-n', '1');
    expect(table.out).toMatch(/CLIENT +REPLICA +READS\/S.*\n127\.0\.0\.1:\d+ +1 .*\n\nPATH.*\n\/hot +[\d.]+ +0\.\d+ /);
    expect(table.out).toMatch(/\n\nIDENTITY +SESSIONS +DELAYED\/S +REJECTED\/S\nip:127\.0\.0\.1 +1 +[\d.]+ +0\n$/);
    await reader.close();
    writer.close();
  });
}, 60_000);
