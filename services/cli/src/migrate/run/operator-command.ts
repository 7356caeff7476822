import { spawn } from 'node:child_process';
import { CliError, formatError } from '../../errors/cli-error';

/** Runs the operator's command that stops or starts ZooKeeper, with its output on standard error. Rejects unless it exits with 0. */
export function runOperatorCommand(option: '--stop-command' | '--start-command', command: string, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('/bin/sh', ['-c', command], { stdio: ['ignore', 2, 2], signal });
    child.on('error', (error) => reject(new CliError(`${option} failed: ${formatError(error)}`)));
    child.on('exit', (code, killedBy) => {
      if (code === 0) resolve();
      else reject(new CliError(`${option} exited with ${killedBy ?? `code ${code}`}`));
    });
  });
}
