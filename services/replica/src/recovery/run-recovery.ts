import { hostname } from 'node:os';
import { localTimeText } from '@grove/backup/continuous/reading/moment-text';
import { readConfiguration } from '../configuration/configuration';
import { explainStartupError } from '../process/startup-errors';
import { version } from '../version';
import { readRecoveryArguments, recoveryHelp } from './arguments';
import { recoverCluster } from './recover';
import { discardStagedData } from './staging-directory';

/** Entry point of `grove-replica recover`. */
export function runRecovery(args: readonly string[]): void {
  const usageError = (message: string): void => {
    process.stderr.write(`grove-replica recover: ${message} (see --help)\n`);
    process.exitCode = 2;
  };
  const read = readRecoveryArguments(args);
  if (typeof read === 'string') {
    usageError(read);
    return;
  }
  if (read.wantsHelp) {
    process.stdout.write(recoveryHelp);
    return;
  }
  const result = readConfiguration(read.settings, process.env, hostname(), version);
  if (result.type !== 'configuration') {
    if (result.type === 'text') process.stdout.write(result.text);
    else usageError(result.message);
    return;
  }
  // A reader that exits early, such as `head`, must not abort the recovery.
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
    });
  }
  const output = {
    out: (line: string) => void process.stdout.write(`${line}\n`),
    progress: (line: string) => void process.stderr.write(`${line}\n`),
  };
  if (read.at?.type === 'time') output.progress(`--at is ${localTimeText(read.at.timeMs)}`);
  let isInstalling = false;
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      // Replacing the data takes only a few renames, so it is completed.
      if (isInstalling) return;
      discardStagedData(result.configuration.dataDir);
      output.progress('grove-replica recover: interrupted; the existing data was not replaced');
      process.kill(process.pid, signal);
    });
  }
  recoverCluster(result.configuration, read, output, () => (isInstalling = true)).then(
    () => process.exit(0),
    (error: unknown) => {
      process.stderr.write(`grove-replica recover: ${explainStartupError(error, result.configuration).message}\n`);
      process.exit(1);
    },
  );
}
