import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pythonWith } from '../clients/python-environment';
import { repositoryRoot } from '../cluster/repository';
import { endpointOf, withClusters } from './clusters';
import { buildGoProgram } from './load/build-go-program';
import { measure, prepare } from './measure';
import { Figures, type Suite } from './suite';
import { workload, znodePaths } from './workloads';

const ROUNDS = 5;
const SECONDS = 1;
const WORKLOADS = [1, 30].flatMap((outstanding) => [
  workload('read', 100, 1, { sessions: 1, outstanding, at: 'leader' }),
  workload('write', 100, 0, { sessions: 1, outstanding, at: 'leader' }),
]);
const WARM_UP = workload('warm-up', 100, 0.5, { sessions: 30, outstanding: 10 });
const PYTHON_PACKAGE = join(repositoryRoot, 'packages', 'python');

/** Each library runs in one process, with one client and its default settings. */
export const librariesSuite: Suite = {
  summary: 'throughput of the TypeScript, Python and Go packages, with 1 and with 30 calls in flight',
  targets: ['grove'],
  async run(context) {
    const { signal, log } = context;
    const figures = new Figures('libraries', log);
    const generator = context.generator();
    const seconds = context.seconds ?? SECONDS;
    const programs = loadPrograms(log);
    const env = { ...process.env, PYTHONPATH: join(PYTHON_PACKAGE, 'src'), PYTHONDONTWRITEBYTECODE: '1' };
    await withClusters({ ...context, targets: ['grove'], start: {} }, async ([target]) => {
      if (target === undefined) return;
      await prepare(target, 100, generator);
      await measure(WARM_UP, target, { warmUpMs: 0, measureMs: 2_000 }, generator);
      for (const one of WORKLOADS.filter(({ name }) => name.includes(context.only))) {
        for (let round = 0; round < (context.rounds ?? (context.quick ? 1 : ROUNDS)); round++) {
          const options = { warmUpMs: 500, measureMs: seconds * 1000, protocol: 'grove-client' } as const;
          const { load } = await measure(one, target, options, generator);
          figures.record(one.name, 'TypeScript', 'throughput', 'op/s', (load.operations * 1000) / load.durationMs);
          const endpoint = endpointOf(target, await target.leader());
          const args = [endpoint, one.readShare === 1 ? 'read' : 'write', one.outstanding, seconds, znodePaths(100).paths[0]].map(String);
          for (const [language, file, ...first] of programs) {
            const { stdout } = await promisify(execFile)(file, [...first, ...args], { env, signal });
            figures.record(one.name, language, 'throughput', 'op/s', Number(stdout));
          }
        }
      }
    });
    return figures.rows();
  },
};

/** Returns the language and the command of each load program that can run here. */
function loadPrograms(log: (line: string) => void): (readonly [string, string, ...string[]])[] {
  const programs: (readonly [string, string, ...string[]])[] = [];
  const python = pythonWith(join(PYTHON_PACKAGE, 'requirements-dev.txt'));
  if ('missing' in python) log(`Python: SKIPPED: ${python.missing}`);
  else programs.push(['Python', python.python, join(repositoryRoot, 'test', 'bench', 'load', 'python-client', 'main.py')]);
  const go = buildGoProgram('load/go-client');
  if ('missing' in go) log(`Go: SKIPPED: ${go.missing}`);
  else programs.push(['Go', go.program]);
  return programs;
}
