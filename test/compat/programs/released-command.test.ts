import * as commandNow from '@grove/cli';
import { withCluster } from '../../cluster/with-cluster';
import { observed } from './command-output';
import { STEPS } from './commands';
import { recordedResults } from './recorded-commands';
import { COMMAND_CLUSTER, releasedCommand, runSteps, type Command } from './run-commands';

test.each([
  ['current', (): Command => commandNow],
  ['released', releasedCommand],
])(
  'scripts written for the latest release keep working with the %s CLI and a current replica',
  (_, command) =>
    withCluster(COMMAND_CLUSTER, async (cluster) => {
      const recorded = observed(STEPS, recordedResults());
      // Use a partial match, because additional output fields are not a breaking change.
      expect(observed(STEPS, await runSteps(cluster, STEPS, command()))).toMatchObject(recorded);
    }),
  240_000,
);
