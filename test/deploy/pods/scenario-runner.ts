import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { namespacesMissing } from '../../bench/targets/namespaces';
import { unregisterProcess, registerProcess } from '../../cluster/reaper';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import type { Plan, ScenarioResult } from './main';
import type { ScenarioName } from './scenarios';

/** If this variable is set, a test that cannot run fails instead of being skipped. */
const REQUIRED = 'GROVE_NAMESPACES_REQUIRED';
/** Timeout for building and starting the program, or for stopping it. */
const PROGRAM_MS = 60_000;
const SCENARIO_MS = 240_000;

/** Compiles the programs that run inside the namespaces from their source files. */
async function buildPrograms(directory: string): Promise<void> {
  const packages = join(repositoryRoot, 'packages');
  await build({
    entryPoints: ['main.ts', 'clients.ts'].map((file) => join(repositoryRoot, 'test', 'deploy', 'pods', file)),
    outdir: directory,
    bundle: true,
    platform: 'node',
    target: 'node20',
    alias: Object.fromEntries(readdirSync(packages).map((name) => [`@grove/${name}`, join(packages, name, 'src', 'index.ts')])),
    packages: 'external',
    logLevel: 'warning',
  });
}

/** Defines one test per scenario. The scenarios run in order on one cluster. */
export function testScenarios(
  title: string,
  circumstances: Partial<Pick<Plan, 'family' | 'namespace' | 'namesKeptMs'>>,
  names: readonly ScenarioName[],
): void {
  const missing = namespacesMissing();
  if (missing !== null) {
    (process.env[REQUIRED] === '1' ? describe : describe.skip)(`${title} (${missing})`, () => {
      it.each(names)('%s', () => {
        throw new Error(missing);
      });
    });
    return;
  }
  describe(title, () => {
    const directory = newDataDirectory('kubernetes');
    const results: ScenarioResult[] = [];
    let program: ChildProcess;
    let passed = 0;

    beforeAll(async () => {
      await buildPrograms(directory);
      const plan: Plan = { family: 'IPv4', namespace: 'default', namesKeptMs: 0, ...circumstances, directory, scenarios: names };
      program = fork(join(directory, 'main.js'), [JSON.stringify(plan)], {
        execPath: 'unshare',
        execArgv: ['--net', process.execPath],
        // Keep the program's temporary files in this directory, so that they are removed even if the program is killed.
        env: { ...process.env, TMPDIR: directory },
      });
      if (program.pid !== undefined) registerProcess(program.pid);
      program.on('message', (result: ScenarioResult) => results.push(result));
    }, PROGRAM_MS);

    afterAll(async () => {
      if (program.exitCode === null && program.signalCode === null) {
        const ended = once(program, 'exit');
        // The program and its children exit when the IPC channel closes.
        if (program.connected) program.disconnect();
        await ended;
      }
      if (program.pid !== undefined) unregisterProcess(program.pid);
      if (passed === names.length) rmSync(directory, { recursive: true, force: true });
    }, PROGRAM_MS);

    it.each(names)(
      '%s',
      async (name) => {
        while (results[0] === undefined) await Promise.race([once(program, 'message'), endOf(program)]);
        const [result] = results.splice(0, 1);
        for (const { clients, requests, failures, longestPauseMs } of result?.loads ?? []) {
          process.stderr.write(
            `${title}, ${name}, ${clients}: ${failures.length} failed requests of ${requests}, longest pause ${longestPauseMs} ms\n`,
          );
        }
        expect(result).toMatchObject({ scenario: name, problems: [] });
        expect(result?.loads.flatMap(({ failures }) => failures)).toEqual([]);
        passed += 1;
      },
      SCENARIO_MS,
    );
  });
}

async function endOf(program: ChildProcess): Promise<never> {
  const [code, signal] = program.exitCode === null ? ((await once(program, 'exit')) as unknown[]) : [program.exitCode];
  throw new Error(`the fake Kubernetes process exited: ${String(code ?? signal)}`);
}
