import { repositoryRoot } from '../../cluster/repository';
import { withCluster } from '../../cluster/with-cluster';
import { LANGUAGES } from '../languages';
import { recordedFile, ReleasedFile, releasedProgram, RELEASES_FROM_LEVEL_4 } from '../release';

for (const language of LANGUAGES) {
  const missing = language.missing();
  (missing === null ? describe : describe.skip).each(RELEASES_FROM_LEVEL_4)(
    `a program written for the ${language.name} client of release $commit${missing === null ? '' : ` (${missing})`}`,
    ({ commit }) => {
      it.each([
        ['on the newest client', (): string => repositoryRoot],
        ['on the released client', (): string => releasedProgram(commit, ReleasedFile.root)],
      ])(
        'runs unchanged %s',
        (_, root) =>
          withCluster({ name: `every-call-${language.name}`, replicas: 1 }, async (cluster) => {
            const output = await language.run(root(), recordedFile(commit, `every-call.${language.extension}`), cluster.endpoint(1));
            expect(output.match(/^ok /gm)).toHaveLength(5);
          }),
        300_000,
      );
    },
  );
}
