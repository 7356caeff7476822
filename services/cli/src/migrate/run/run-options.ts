import { usageError } from '../../errors/cli-error';
import type { Terminal } from '../../output/terminal';
import type { PortOptions } from '../client-port/port-access';
import type { SourceOptions } from '../source/source';

export interface RunOptions extends SourceOptions {
  readonly offline?: boolean;
  readonly dropSessions?: boolean;
  readonly switchWhenReady?: boolean;
  readonly stopCommand?: string;
  /** Seconds. */
  readonly stopTimeout: number;
  readonly skipPortCheck?: boolean;
  /** Seconds. */
  readonly watchRestart: number;
  readonly verify?: boolean;
  readonly clientPort: PortOptions;
  readonly fence?: boolean;
  readonly force?: boolean;
  readonly allow?: readonly string[];
  /** Not a command-line option; see released-form.ts. */
  readonly isReleasedForm?: boolean;
}

export function checkRunOptions(options: RunOptions, terminal: Pick<Terminal, 'readLines'>): void {
  const { offline, dropSessions, switchWhenReady, stopCommand, skipPortCheck } = options;
  if (stopCommand?.trim() === '') throw usageError('--stop-command is empty; specify the command that stops every ZooKeeper server');
  if (offline === true) {
    if (stopCommand === undefined && switchWhenReady !== true) return;
    throw usageError('--offline means that ZooKeeper is already stopped, so it cannot be used with --stop-command or --switch-when-ready');
  }
  if (dropSessions === true) throw usageError('--drop-sessions requires --offline');
  // Without a stop command, the run would wait unattended, and could take a crash or a restart of ZooKeeper for the operator's stop.
  if (switchWhenReady === true && stopCommand === undefined)
    throw usageError('--switch-when-ready requires --stop-command; if ZooKeeper is already stopped, use --offline');
  if (skipPortCheck === true && stopCommand === undefined)
    throw usageError('--skip-port-check requires --stop-command or --offline, because nothing else would show that ZooKeeper has stopped');
  if (switchWhenReady !== true && terminal.readLines === undefined)
    throw usageError('standard input is not available for the confirmation; use --switch-when-ready or --offline');
}
