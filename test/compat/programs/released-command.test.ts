import * as commandNow from '@grove/cli';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { withCluster } from '../../cluster/with-cluster';
import { RELEASES, ReleasedFile, releasedProgram, type ReleasedCommit } from '../release';
import { observed } from './command-output';
import { stepsOf, type Step } from './commands';
import { recordedResults } from './recorded-commands';
import { COMMAND_CLUSTER, releasedCommand, runSteps, type Command, type StepResult } from './run-commands';

const TEST_MS = 240_000;

/** Runs the steps against a new replica of the current version. If `bootstrap` is another program, the replica is upgraded from it. */
async function runAll(steps: readonly Step[], command: Command, bootstrap = REPLICA_PROGRAM): Promise<readonly StepResult[]> {
  let results: readonly StepResult[] = [];
  await withCluster({ ...COMMAND_CLUSTER, program: bootstrap }, async (cluster) => {
    if (bootstrap !== REPLICA_PROGRAM) {
      await cluster.stopReplica(1);
      cluster.startReplica(1, REPLICA_PROGRAM);
      await cluster.waitReady([1]);
    }
    results = await runSteps(cluster, steps, command);
  });
  return results;
}

async function expectAsRecorded(commit: ReleasedCommit, run: () => Promise<readonly StepResult[]>): Promise<void> {
  const steps = stepsOf[commit];
  const recorded = observed(steps, recordedResults(commit));
  // Use a partial match, because additional output fields are not a breaking change.
  expect(observed(steps, await run())).toMatchObject(recorded);
}

/** Each release's steps extend those of the release before it, so one run of the current CLI serves all releases. */
const allSteps = Object.values(stepsOf).reduce((longest, steps) => (steps.length > longest.length ? steps : longest));
let withCurrentCommand: Promise<readonly StepResult[]> | undefined;

test.each(RELEASES)(
  'scripts written for release $commit keep working with the current CLI',
  async ({ commit }) => {
    expect(allSteps.slice(0, stepsOf[commit].length)).toEqual(stepsOf[commit]);
    await expectAsRecorded(commit, () => (withCurrentCommand ??= runAll(allSteps, commandNow)));
  },
  TEST_MS,
);

test.each(RELEASES)(
  'the CLI of release $commit keeps working with a current replica',
  async ({ commit, featureLevel }) => {
    const steps = stepsOf[commit];
    // A released CLI cannot read backups of a later feature level. Steps that inspect a backup therefore run against a cluster that was
    // upgraded without raising its feature level.
    const needsOwnLevel = featureLevel < FEATURE_LEVEL_NEWEST && steps.some(({ args }) => args.includes('inspect'));
    const bootstrap = needsOwnLevel ? releasedProgram(commit, ReleasedFile.replica) : REPLICA_PROGRAM;
    await expectAsRecorded(commit, () => runAll(steps, releasedCommand(commit), bootstrap));
  },
  TEST_MS,
);
