import { repositoryRoot } from '../../cluster/repository';
import { shareCluster } from '../../cluster/with-cluster';
import { emptyTree } from '../empty-tree';
import { LANGUAGES } from '../languages';
import { recordedFile, ReleasedFile, releasedProgram, RELEASES_FROM_LEVEL_4 } from '../release';

for (const language of LANGUAGES) {
  const missing = language.missing();
  // Each client has its own replica, because some programs expect that their paths have no history.
  (missing === null ? describe : describe.skip).each([
    ['newest', (): string => repositoryRoot],
    ['released', (commit: string): string => releasedProgram(commit, ReleasedFile.root)],
  ])(`on the %s ${language.name} client${missing === null ? '' : ` (${missing})`}`, (_, rootFor: (commit: string) => string) => {
    const withReplica = shareCluster({ name: `every-call-${language.name}`, replicas: 1 });

    test.each(RELEASES_FROM_LEVEL_4)(
      'a program written for release $commit runs unchanged',
      ({ commit }) =>
        withReplica(async (cluster) => {
          await emptyTree(cluster.endpoints());
          const output = await language.run(rootFor(commit), recordedFile(commit, `every-call.${language.extension}`), cluster.endpoint(1));
          expect(output.match(/^ok /gm)).toHaveLength(5);
        }),
      300_000,
    );
  });
}
