import * as commandNow from '@grove/cli';
import { FEATURE_LEVEL_MIN } from '@grove/tree';
import { tuningEnvironment } from '../../cluster/tuning';
import { withCluster } from '../../cluster/with-cluster';
import { observed } from './command-output';
import { STEPS } from './commands';
import { recordedResults } from './recorded-commands';
import { COMMAND_CLUSTER, releasedCommand, runSteps, type Command } from './run-commands';

/** An upgrade step: the replica ends this restore with INCOMPLETE, so the released CLI still exits with 1, but prints no report. */
const INCOMPLETE_RESTORE = 'restore /p --at SYNCED -y';

test.each([
  ['current', (): Command => commandNow, {}],
  // The released CLI cannot read the backups of a higher feature level.
  ['released', releasedCommand, { featureLevel: FEATURE_LEVEL_MIN }],
])(
  'scripts written for the latest release keep working with the %s CLI and a current replica',
  (name, command, engine) =>
    withCluster({ ...COMMAND_CLUSTER, env: tuningEnvironment({ engine }) }, async (cluster) => {
      const results = recordedResults().map((result, n) =>
        name === 'released' && STEPS[n]?.args.join(' ') === INCOMPLETE_RESTORE ? { ...result, out: '' } : result,
      );
      const recorded = observed(STEPS, results);
      // Use a partial match, because additional output fields are not a breaking change.
      expect(observed(STEPS, await runSteps(cluster, STEPS, command()))).toMatchObject(recorded);
    }),
  240_000,
);
