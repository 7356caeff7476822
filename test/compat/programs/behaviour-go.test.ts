import { repositoryRoot } from '../../cluster/repository';
import { shareCluster } from '../../cluster/with-cluster';
import { LANGUAGES } from '../languages';
import { LATEST_COMMIT, recordedFile, ReleasedFile, releasedProgram } from '../release';

const [, go] = LANGUAGES;
const missing = go.missing();

(missing === null ? describe : describe.skip)(
  `a Go program written for the latest release${missing === null ? '' : ` (${missing})`}`,
  () => {
    const withReplica = shareCluster({ name: 'behaviour-go', replicas: 1 });

    test.concurrent.each([
      ['newest', (): string => repositoryRoot],
      ['released', (): string => releasedProgram(ReleasedFile.root)],
    ])(
      'keeps its behaviour on the %s client',
      (_, root) =>
        withReplica(async (cluster) => {
          const lines = (await go.run(root(), recordedFile(LATEST_COMMIT, 'go/behaviour.go'), cluster.endpoint(1))).trimEnd().split('\n');
          expect(lines.filter((line) => !line.startsWith('ok '))).toEqual([]);
          expect(lines).toHaveLength(5);
        }),
      300_000,
    );
  },
);
