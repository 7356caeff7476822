import { counted, describePortComparison, hexZxid, verifyMigration, type Comparison, type VerifyOptions } from '@grove/migration';
import type { Context } from '../../client/context';
import { json } from '../../output/format';
import { withMigration } from './migration-context';

/** Implements `grove migrate verify`. Returns 1 if there is a difference. */
export async function verify(context: Context, servers: readonly string[], options: VerifyOptions): Promise<number> {
  const { terminal } = context;
  const result = await withMigration(context, (migration) => verifyMigration(migration, servers, options));
  const { equal, comparison, clientPort, sourceZxid, clusterZxid, finishedZxid } = result;
  if (context.output === 'json') {
    const authoritative = finishedZxid === 0 ? 'zookeeper' : 'grove';
    terminal.out(json({ equal, ...comparison, clientPort, authoritative, sourceZxid, clusterZxid, finishedZxid }));
  } else {
    terminal.out(describe(comparison, sourceZxid, finishedZxid));
    if (clientPort !== null) terminal.out(`${describePortComparison(clientPort)}\n`);
  }
  return equal ? 0 : 1;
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
