import * as commandNow from '@grove/cli';
import { tuningEnvironment } from '../../cluster/tuning';
import { withCluster } from '../../cluster/with-cluster';
import { LATEST_LEVEL } from '../release';
import { observed } from './command-output';
import { STEPS } from './commands';
import { recordedResults } from './recorded-commands';
import { COMMAND_CLUSTER, releasedCommand, runSteps, type Command } from './run-commands';

test.each([
  ['current', (): Command => commandNow, {}],
  // The released CLI cannot read the backups of a higher feature level.
  ['released', releasedCommand, { featureLevel: LATEST_LEVEL }],
])(
  'scripts written for the latest release keep working with the %s CLI and a current replica',
  (_, command, engine) =>
    withCluster({ ...COMMAND_CLUSTER, env: tuningEnvironment({ engine }) }, async (cluster) => {
      const recorded = observed(STEPS, recordedResults());
      // Use a partial match, because additional output fields are not a breaking change.
      expect(observed(STEPS, await runSteps(cluster, STEPS, command()))).toMatchObject(recorded);
    }),
  240_000,
);
