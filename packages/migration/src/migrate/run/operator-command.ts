import { spawn } from 'node:child_process';
import { OperatorError, messageOf } from '../../operator-error';

/** Runs the operator's command that stops or starts ZooKeeper, with its output on standard error. Rejects unless it exits with 0. */
export function runOperatorCommand(option: '--stop-command' | '--start-command', command: string, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('/bin/sh', ['-c', command], { stdio: ['ignore', 2, 2], signal });
    child.on('error', (error) => reject(new OperatorError(`${option} failed: ${messageOf(error)}`)));
    child.on('exit', (code, killedBy) => {
      if (code === 0) resolve();
      else reject(new OperatorError(`${option} exited with ${killedBy ?? `code ${code}`}`));
    });
  });
}
