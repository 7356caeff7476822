import { withClient } from '../client/context';
import type { Context } from '../client/context';
import { CliError } from '../errors/cli-error';
import { json } from '../output/format';
import type { PortOptions } from './client-port/port-access';
import { describePortComparison } from './client-port/port-comparison';
import { compareFilesWithPort } from './client-port/files-and-port';
import { compare } from './cluster/comparison';
import type { Comparison } from './cluster/comparison';
import { downloadState } from './cluster/download-state';
import { interruptibly } from './interruption';
import { Selection } from './source/selection';
import { loadState, withSource } from './source/source';
import type { SourceOptions } from './source/source';
import { counted, hexZxid } from './wording';

export interface VerifyOptions extends SourceOptions {
  readonly dropSessions?: boolean;
  readonly clientPort: PortOptions;
}

/** Implements `grove migrate verify`. Returns 1 if there is a difference. */
export function verifyMigration(context: Context, servers: readonly string[], options: VerifyOptions): Promise<number> {
  const { terminal } = context;
  return interruptibly(terminal, (signal) =>
    withSource(context, servers, options, signal, async (source) => {
      // Opening a session waits for a leader within --timeout, and explains a failure to connect.
      await withClient(context, () => Promise.resolve());
      const cluster = await downloadState(context, signal);
      const { phase, finishedZxid, lastSourceZxid } = cluster.imports;
      if (phase === 'none') throw new CliError('this cluster has imported nothing; check --endpoints, or start with `grove migrate run`');
      const state = await loadState(context, source, false, signal);
      if (finishedZxid !== 0 && state.servers.some(({ hasLog, lastZxid }) => !hasLog && lastZxid > finishedZxid))
        throw new CliError("an unfinished return has replaced ZooKeeper's files with a snapshot of Grove, so there is nothing to verify");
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
      if (context.output === 'json') {
        const authoritative = isFinished ? 'grove' : 'zookeeper';
        terminal.out(json({ equal, ...comparison, clientPort, authoritative, sourceZxid, clusterZxid: cluster.zxid, finishedZxid }));
      } else {
        terminal.out(describe(comparison, sourceZxid, finishedZxid));
        if (clientPort !== null) terminal.out(`${describePortComparison(clientPort)}\n`);
      }
      return equal ? 0 : 1;
    }),
  );
}

function describe({ compared, differences, examples, changedSince }: Comparison, sourceZxid: number, finishedZxid: number): string {
  const { created, modified, deleted, sessionsEnded } = changedSince;
  const lines = examples.map(({ subject, message }) => `${subject}: ${message}`);
  if (differences > examples.length) lines.push(`… and ${differences - examples.length} more`);
  lines.push(
    `Compared ${counted(compared.znodes, 'znode')} and ${counted(compared.sessions, 'session')} at ZooKeeper's zxid ${hexZxid(sourceZxid)}: ${differences === 0 ? 'no differences' : counted(differences, 'difference')}.`,
  );
  if (finishedZxid === 0) {
    lines.push('ZooKeeper is authoritative.');
    if (differences > 0)
      lines.push('While ZooKeeper accepts writes, the cluster lags behind it; use `grove migrate run --verify` instead.');
  } else {
    lines.push(`Grove has been authoritative since zxid ${hexZxid(finishedZxid)}.`);
    if (created + modified + deleted + sessionsEnded > 0)
      lines.push(
        `Since then: ${counted(created, 'znode')} created, ${modified} modified, ${deleted} deleted, and ${counted(sessionsEnded, 'imported session')} ended.`,
        'The fields that Grove has overwritten can no longer be verified. A missing session counts as ended, and a missing znode counts as deleted if its parent has gained or lost a child since the switch.',
      );
  }
  return `${lines.join('\n')}\n`;
}
