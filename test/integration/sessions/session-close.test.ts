import { connectRecipes } from '@grove/recipes';
import { grove } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

test('`grove session close` takes a lock from its holder, warns about fencing, and requires the superuser', async () => {
  await withCluster({ name: 'session-close', stableLeader: true, flags: superuser.flags }, async (cluster) => {
    const endpoints = cluster.endpoints();
    const holder = await connectRecipes({ endpoints });
    try {
      const hold = await holder.lock('/locks/stuck');
      const id = String(holder.client.sessionId);
      expect(await grove(endpoints, 'session', 'close', id)).toMatchObject({ code: 1, out: '' });
      expect(hold.isHeld).toBe(true);

      const closed = await grove(endpoints, ...superuser.args, '--json', 'session', 'close', id);
      expect(closed.code).toBe(0);
      expect(closed.err).toContain('fencing tokens');
      expect(JSON.parse(closed.out)).toEqual({ session: Number(id), closed: true });
      await until('the holder notices', 5_000, () => !hold.isHeld);

      const again = await grove(endpoints, ...superuser.args, 'session', 'close', id);
      expect(again.code).toBe(1);
      expect(again.err).toContain('does not exist');
      expect(await grove(endpoints, 'session', 'close', 'abc')).toMatchObject({ code: 2 });
    } finally {
      await holder.close();
    }
  });
}, 60_000);
