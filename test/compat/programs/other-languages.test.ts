import { repositoryRoot } from '../../cluster/repository';
import { shareCluster } from '../../cluster/with-cluster';
import { emptyTree } from '../empty-tree';
import { LANGUAGES } from '../languages';
import { LATEST_COMMIT, recordedFile, ReleasedFile, releasedProgram } from '../release';

for (const language of LANGUAGES) {
  const missing = language.missing();
  // Each client has its own replica, because some programs expect that their paths have no history.
  (missing === null ? describe : describe.skip).each([
    ['newest', (): string => repositoryRoot],
    ['released', (): string => releasedProgram(ReleasedFile.root)],
  ])(`on the %s ${language.name} client${missing === null ? '' : ` (${missing})`}`, (_, root: () => string) => {
    const withReplica = shareCluster({ name: `every-call-${language.name}`, replicas: 1 });

    test.each(['client', 'pipelines', 'queues'])(
      'a program written for the latest release runs unchanged: %s',
      (name) =>
        withReplica(async (cluster) => {
          await emptyTree(cluster.endpoints());
          const output = await language.run(
            root(),
            recordedFile(LATEST_COMMIT, `${language.name}/${name}.${language.extension}`),
            cluster.endpoint(1),
          );
          expect(output.match(/^ok /gm)).toHaveLength(5);
        }),
      300_000,
    );
  });
}
