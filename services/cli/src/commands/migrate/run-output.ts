import {
  RunReport,
  Superseded,
  parseServerNames,
  type Authority,
  type Finding,
  type MigrationContext,
  type RunEvent,
  type SourceOptions,
} from '@grove/migration';
import { explainFailedCall } from '../../client/connection-error';
import type { Context } from '../../client/context';
import { asCliError } from '../../client/migration-failure';
import { CliError, formatError } from '../../errors/cli-error';
import { Interrupted } from '../../output/interrupt';
import { colored } from '../../output/piece';
import { withMigration } from './migration-context';

const SEVERITY_COLORS = { blocker: 'red', warning: 'yellow', note: 'grey' } as const;

/** Runs `work` and prints its events. If it fails, the error also says which system is authoritative, and what to do next. */
export function withReport<T>(
  context: Context,
  servers: readonly string[],
  options: SourceOptions,
  work: (migration: MigrationContext, report: RunReport) => Promise<T>,
): Promise<T> {
  return withMigration(context, async (migration) => {
    // A mistake in the arguments is reported without that advice.
    parseServerNames(servers, options);
    // Exit code 0 means that the switch has happened, so a closed pipe must not end the command successfully.
    context.terminal.requireOutput?.('the run has ended; run the command again to learn which system is authoritative');
    const report = new RunReport((event, authoritative) => printEvent(context, event, authoritative));
    try {
      return await work(migration, report);
    } catch (failure) {
      if (failure instanceof Superseded) report.stage = 'superseded';
      const error = asCliError(failure);
      const message = `${formatError(await explainFailedCall(context, error)).replace(/\.$/, '')}. ${report.advice}`;
      report.event('failed', { message }, null);
      if (!(error instanceof Interrupted)) throw new CliError(message, error instanceof CliError ? error.exitCode : 1);
      context.terminal.note(`Interrupted. ${report.advice}`);
      throw error;
    }
  });
}

export function printFinding({ terminal }: Context, { severity, topic, message }: Finding): void {
  terminal.out(colored(SEVERITY_COLORS[severity], severity), ` [${topic}] ${message}\n`);
}

/** Prints an event as a sentence, or as one line of JSON. */
function printEvent(context: Context, event: RunEvent, authoritative: Authority): void {
  const { terminal } = context;
  if (context.output === 'json') {
    const { type, ...details } = event;
    const [name, fields] = event.type === 'step' ? [event.name, event.fields] : [type, details];
    terminal.out(`${JSON.stringify({ event: name, authoritative, ...fields })}\n`);
  } else if (event.type === 'finding') printFinding(context, event);
  else if (event.type === 'warning') terminal.note(colored('yellow', 'warning:'), ` ${event.message}`);
  else if (event.text !== null) terminal.out(`${event.text}\n`);
}
