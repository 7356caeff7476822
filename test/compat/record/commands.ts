import { GroveCluster } from '../../cluster/grove-cluster';
import { STEPS } from '../programs/commands';
import type { RecordedStep } from '../programs/recorded-commands';
import { COMMAND_CLUSTER, releasedCommand, runSteps } from '../programs/run-commands';
import { ReleasedFile, releasedProgram } from '../release';

/**
 * Runs the steps with the released CLI and replica, and returns the contents of `COMMANDS_FILE`.
 * @throws Error if a step does not exit with its expected code.
 */
export async function recordCommands(): Promise<Uint8Array> {
  const cluster = await GroveCluster.start({ ...COMMAND_CLUSTER, program: releasedProgram(ReleasedFile.replica) });
  const results = await runSteps(cluster, STEPS, releasedCommand()).finally(() => cluster.close());
  const lines = STEPS.map((step, n) => {
    const [result, { args, expected = 0 }] = [results[n], step];
    if (result?.code !== expected)
      throw new Error(`step ${n}, "grove ${args.join(' ')}", exited with ${result?.code} instead of ${expected}`);
    return `${JSON.stringify({ step, ...result } satisfies RecordedStep)}\n`;
  });
  return Buffer.from(lines.join(''));
}
