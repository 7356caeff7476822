import type { MigrationContext } from '@grove/migration';
import type { Context } from '../../client/context';
import { asCliError } from '../../client/migration-failure';
import { withClient } from '../../client/session';
import { knownSessions } from '../../diagnostics/list-sessions';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { formatError } from '../../errors/cli-error';
import { Progress } from '../../output/progress';

/** Runs a workflow of packages/migration with the command's cluster and terminal, and converts its failure to the CLI's error. */
export async function withMigration<T>(context: Context, work: (migration: MigrationContext) => Promise<T>): Promise<T> {
  try {
    return await work(migrationContextOf(context));
  } catch (error) {
    throw asCliError(error);
  }
}

function migrationContextOf(context: Context): MigrationContext {
  const { endpoints, auth, connection, timeoutMs, terminal } = context;
  return {
    endpoints,
    auth,
    connection,
    timeoutMs,
    terminal: {
      progress: terminal.progress,
      startProgress: (label, options) => new Progress(terminal, label, options),
      note: terminal.note,
      readLines: terminal.readLines,
      interrupted: terminal.interrupted,
    },
    boundTo: (clusterId) => migrationContextOf({ ...context, connection: { ...connection, clusterId } }),
    withClient: (work) => withClient(context, work),
    probeReplicas: () => probeAllReplicas(context),
    listSessions: (replicas) => knownSessions(context, replicas, {}),
    explain: formatError,
  };
}
