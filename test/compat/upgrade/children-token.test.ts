import { connect } from '@grove/client';
import { withCluster } from '../../cluster/with-cluster';
import { RELEASES, ReleasedFile, releasedProgram } from '../release';

test.each(RELEASES)(
  'release $commit accepts the page token that the client builds for createdUpTo',
  ({ commit }) =>
    withCluster({ name: `token-${commit}`, replicas: 1, program: releasedProgram(commit, ReleasedFile.replica) }, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints() });
      try {
        await client.create('/p', '');
        const [, second] = await Promise.all(['a', 'b', 'c'].map((name) => client.create(`/p/${name}`, '')));
        const names: string[] = [];
        for await (const { name } of client.children('/p', { createdUpTo: second?.stat.czxid ?? 0, pageSize: 1 })) names.push(name);
        expect(names).toEqual(['b', 'a']);
      } finally {
        await client.close();
      }
    }),
  30_000,
);
