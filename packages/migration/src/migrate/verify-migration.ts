import type { Context } from './context';
import { OperatorError } from '../operator-error';
import type { PortOptions } from './client-port/port-access';
import type { PortComparison } from './client-port/port-comparison';
import { compareFilesWithPort } from './client-port/files-and-port';
import { compare, type Comparison } from './cluster/comparison';
import { downloadState } from './cluster/download-state';
import { interruptibly } from './interruption';
import { Selection } from './source/selection';
import { loadState, withSource, type SourceOptions } from './source/source';

export interface VerifyOptions extends SourceOptions {
  readonly dropSessions?: boolean;
  readonly clientPort: PortOptions;
}

export interface Verification {
  readonly equal: boolean;
  /** Includes the differences in `clientPort`. */
  readonly comparison: Comparison;
  /** Null if ZooKeeper's client port was not used. */
  readonly clientPort: PortComparison | null;
  readonly sourceZxid: number;
  readonly clusterZxid: number;
  /** The zxid of the switch, or 0 if ZooKeeper is authoritative. */
  readonly finishedZxid: number;
}

/** Compares ZooKeeper's files with the cluster, and with ZooKeeper's client port. */
export function verifyMigration(context: Context, servers: readonly string[], options: VerifyOptions): Promise<Verification> {
  const { terminal } = context;
  return interruptibly(terminal, (signal) =>
    withSource(context, servers, options, signal, async (source) => {
      // Opening a session waits for a leader within --timeout, and explains a failure to connect.
      await context.withClient(() => Promise.resolve());
      const cluster = await downloadState(context, signal);
      const { phase, finishedZxid, lastSourceZxid } = cluster.imports;
      if (phase === 'none')
        throw new OperatorError('this cluster has imported nothing; check --endpoints, or start with `grove migrate run`');
      const state = await loadState(context, source, false, signal);
      if (finishedZxid !== 0 && state.servers.some(({ hasLog, lastZxid }) => !hasLog && lastZxid > finishedZxid))
        throw new OperatorError(
          "an unfinished return has replaced ZooKeeper's files with a snapshot of Grove, so there is nothing to verify",
        );
      const comparison = await compare(new Selection(state, options.dropSessions === true), cluster.imports, terminal, signal);
      const isFinished = finishedZxid !== 0;
      if (isFinished && state.lastZxid > (lastSourceZxid || finishedZxid)) {
        comparison.differences += 1;
        comparison.examples.unshift({ subject: 'ZooKeeper', message: 'has logged transactions after the switch; stop it now' });
      }
      // The comparison through the port reads on in the logs.
      const sourceZxid = state.lastZxid;
      const usesPort = !isFinished || options.clientPort.addresses !== null;
      const clientPort = usesPort ? await compareFilesWithPort(context, source, state, options.clientPort, signal) : null;
      comparison.differences += clientPort?.differences ?? 0;
      comparison.examples.push(...(clientPort?.examples ?? []));
      if (isFinished && lastSourceZxid === 0)
        terminal.note("warning: the switch was made below feature level 5, so ZooKeeper's later writes can be mistaken for Grove's");
      const equal = comparison.differences === 0;
      const unproven = state.whyUnproven();
      if (unproven !== null) terminal.note(`warning: ${unproven}`);
      if (!equal && isFinished && options.dropSessions !== true && cluster.imports.sessions().length < state.sessions().length)
        terminal.note('If the migration used --drop-sessions, pass that option to verify too.');
      return { equal, comparison, clientPort, sourceZxid, clusterZxid: cluster.zxid, finishedZxid };
    }),
  );
}
