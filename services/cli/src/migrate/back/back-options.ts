import { usageError } from '../../errors/cli-error';
import type { PortOptions } from '../client-port/port-access';
import type { SourceOptions } from '../source/source';

/** The topics of the blockers that the operator can override with --allow. */
export const ALLOWABLE_BACK_TOPICS: readonly string[] = [
  ...['grove-sessions', 'access-policy', 'acl-schemes', 'ttl', 'data-size', 'sequence-floor', 'pause'],
  ...['omitted-voters', 'later-writes', 'lost-return', 'client-port', 'other-ensemble', 'fenced'],
];

export interface BackOptions extends SourceOptions {
  readonly startCommand?: string;
  readonly switchWhenReady?: boolean;
  /** Seconds. */
  readonly startTimeout: number;
  /** Seconds. */
  readonly watchSessions: number;
  readonly skipPortCheck?: boolean;
  readonly dryRun?: boolean;
  readonly cancel?: boolean;
  readonly clientPort: PortOptions;
}

export function checkBackOptions(servers: readonly string[], { startCommand, switchWhenReady, dryRun, cancel }: BackOptions): void {
  if (cancel === true) {
    if (dryRun === true) throw usageError('--cancel cannot be used with --dry-run');
    return;
  }
  if (servers.length === 0) throw usageError('list the ZooKeeper servers that are to get the state');
  if (startCommand?.trim() === '') throw usageError('--start-command is empty; specify the command that starts every ZooKeeper server');
  if (switchWhenReady === true && startCommand === undefined) throw usageError('--switch-when-ready requires --start-command');
}
