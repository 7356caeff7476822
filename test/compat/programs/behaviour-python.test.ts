import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pythonWith } from '../../clients/python-environment';
import { repositoryRoot } from '../../cluster/repository';
import { shareCluster } from '../../cluster/with-cluster';
import { LATEST_COMMIT, recordedFile, ReleasedFile, releasedProgram } from '../release';

const CASES = 8;

// An application may have pinned the oldest versions that the client accepts.
const found = pythonWith(join(repositoryRoot, 'packages', 'python', 'requirements-minimum.txt'));
const python = 'python' in found ? found.python : '';
if ('missing' in found) process.stderr.write(`left out: the behaviour of the Python client; ${found.missing}\n`);

('missing' in found ? describe.skip : describe).each([
  ['newest', (): string => repositoryRoot],
  ['released', (): string => releasedProgram(ReleasedFile.root)],
])('on the %s Python client (needs Python 3.15 or later)', (_, root: () => string) => {
  const withReplica = shareCluster({ name: 'behaviour-python', replicas: 1 });

  test(
    'programs written for the latest release behave as they did',
    () =>
      withReplica(async (cluster) => {
        const env = {
          ...process.env,
          PYTHONPATH: join(root(), 'packages', 'python', 'src'),
          GROVE_COMMAND: join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'),
        };
        const { stdout } = await promisify(execFile)(python, [recordedFile(LATEST_COMMIT, 'python/behaviour.py'), cluster.endpoint(1)], {
          env,
        });
        expect(stdout).not.toMatch(/^failed /m);
        expect(stdout.match(/^ok /gm)).toHaveLength(CASES);
      }),
    180_000,
  );
});
