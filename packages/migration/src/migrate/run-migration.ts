import type { Context } from './context';
import { OperatorError, messageOf } from '../operator-error';
import { Superseded } from './cluster/import-run';
import type { Switched } from './run/client-check';
import { Confirmation } from './run/confirmation';
import type { Migration } from './run/migration';
import type { RunOptions } from './run/run-options';
import type { RunReport } from './run/run-report';
import { UNFENCED, lacksFence } from './run/switch-fence';
import { withImport } from './run/with-import';

/** Imports ZooKeeper's state, follows it, and moves the authority to Grove. */
export async function runMigration(context: Context, servers: readonly string[], options: RunOptions, report: RunReport): Promise<void> {
  // This check comes first, because even a run that a blocker stops supersedes a run that is in progress.
  if (lacksFence(options) && options.allow?.includes('unfenced') !== true)
    throw new OperatorError(`${UNFENCED}, or --allow unfenced to accept that risk`);
  await withImport(context, servers, options, false, report, async (migration) => {
    await migration.confirmSwitch(await (options.offline === true ? migration.switchOver() : switchWhenInstructed(migration)));
  });
}

async function switchWhenInstructed(migration: Migration): Promise<Switched> {
  const { options, report } = migration.deps;
  await migration.catchUpEverywhere();
  const next = options.stopCommand === undefined ? 'and then stop ZooKeeper' : 'to run --stop-command and move to Grove';
  const prompt = options.switchWhenReady === true ? '' : `\nType "switch" and press Enter, ${next}.`;
  report.event(
    'ready',
    migration.counts(),
    `Ready to switch: Grove has ${migration.summary()}, and follows ZooKeeper, which is authoritative.${prompt}`,
  );
  if (options.switchWhenReady !== true) return switchWhenConfirmed(migration);
  const obstacle = await migration.whyNotSwitchable();
  if (obstacle !== null) throw new OperatorError(`cannot switch: ${obstacle}`);
  return migration.switchOver();
}

/** Follows ZooKeeper until the operator asks for the switch. If ZooKeeper does not stop, the operator can ask again. */
async function switchWhenConfirmed(migration: Migration): Promise<Switched> {
  const { context, source, fence, report, signal } = migration.deps;
  const refuse = (obstacle: string): void => report.warn(`not switching: ${obstacle}. ZooKeeper is authoritative; leave it running`);
  const confirmation = new Confirmation(context.terminal, refuse);
  let failure = new OperatorError(
    'standard input ended without the line "switch"; in a script, use --switch-when-ready with --stop-command',
  );
  while (await migration.follower.followUntil(confirmation.next())) {
    const obstacle = await migration.whyNotSwitchable();
    try {
      if (obstacle === null) return await migration.switchOver();
      refuse(obstacle);
    } catch (error) {
      if (signal.aborted || report.stage !== 'stopping' || !(error instanceof OperatorError) || error instanceof Superseded) throw error;
      failure = error;
      await fence.withdraw((remove) => remove(source));
      const message = messageOf(error).replace(/\.$/, '');
      const fenced = report.isFenced ? ', after `grove migrate unfence`' : '';
      const advice = `Type "switch" to try again, or start the servers that have stopped${fenced}.`;
      report.event('stop-failed', { message }, `Not switched: ${message}. ZooKeeper is authoritative. ${advice}`);
    }
  }
  throw failure;
}
