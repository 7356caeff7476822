import { checkPath, withClient } from '../context';
import type { Context } from '../context';
import { Failure, usage } from '../failure';
import { json, megabytes } from '../format';
import { loadBackup } from '../load-backup';
import { planRestore } from '../restore/restore-plan';
import type { RestoreMode, RestorePlan } from '../restore/restore-plan';
import { writeRestored } from '../restore/write-restored';
import { Progress } from '../screen/progress';
import { isReserved } from '../zookeeper/address';

/** Implements `grove snapshot restore`. */

export interface RestoreVerbOptions {
  readonly force?: boolean;
  readonly missingOnly?: boolean;
  readonly dryRun?: boolean;
}

export async function restoreBackup(
  context: Context,
  file: string,
  path: string | undefined,
  targetPath: string | undefined,
  options: RestoreVerbOptions,
): Promise<void> {
  if (path === undefined) {
    throw usage(
      `name the znode that is to come back: grove snapshot restore ${file} PATH. The whole tree, with sessions and counters, is what a new cluster ` +
        `begins with: grove-replica recover --from ${file}, with the settings of its replica`,
    );
  }
  const target = checkPath(targetPath ?? checkPath(path));
  if (isReserved(path) || isReserved(target)) throw usage('/zookeeper belongs to Grove itself: `grove quota set` makes quotas anew');
  if (options.force === true && options.missingOnly === true) throw usage('--force and --missing-only exclude one another');
  const mode: RestoreMode = options.force === true ? 'force' : options.missingOnly === true ? 'missing' : 'new';
  const { terminal } = context;
  const { state } = await loadBackup(terminal, file);
  const asOf = new Date(state.header.timeMs).toISOString();
  const kind = state.stat(path)?.kind;
  if (kind === undefined) throw new Failure(`${path} is not in ${file}, which is of ${asOf}; grove snapshot inspect ${file} shows what is`);
  if (kind === 'ephemeral')
    throw new Failure(`${path} is ephemeral in ${file}: it belonged to a session, and clients make such znodes anew`);

  const restoration = { state, path, target, mode };
  let done = 0;
  try {
    const plan = await withClient(context, async (client) => {
      if (client.state !== 'CONNECTED_READ_ONLY') await client.sync();
      const planned = await planRestore(client, restoration);
      const all = planned.missing.length + planned.different.length;
      if (context.output === 'table') terminal.note(announcement(planned, path, target, asOf));
      for (const each of planned.occupied) {
        terminal.note(`${each} is not restored: an ephemeral znode has its name. Run the command again after that znode is gone`);
      }
      if (options.dryRun === true) return planned;
      const progress = new Progress(terminal, 'restored', { total: all });
      await writeRestored(client, restoration, planned, {
        connection: context.connection,
        note: terminal.note,
        onProgress: (znodes) => {
          done = znodes;
          progress.reach(znodes);
        },
      });
      return planned;
    });
    terminal.progress('');
    if (context.output === 'json')
      terminal.out(json({ file, path, target, time: asOf, dryRun: options.dryRun === true, ...countsOf(plan) }));
    else if (options.dryRun === true) terminal.out('nothing was changed (--dry-run)\n');
    else terminal.out(`${target} is restored\n`);
  } catch (error) {
    if (done > 0)
      terminal.note(`${done} znodes are restored; the same command with --missing-only${mode === 'force' ? ' or --force' : ''} goes on`);
    throw error;
  }
}

function countsOf({ missing, missingBytes, different, kept, ephemerals }: RestorePlan): Readonly<Record<string, number>> {
  return { created: missing.length, bytes: missingBytes, overwritten: different.length, kept, ephemerals };
}

function announcement(
  { missing, missingBytes, different, kept, ephemerals, countersGivenUp }: RestorePlan,
  path: string,
  target: string,
  asOf: string,
): string {
  const place = path === target ? path : `${path} to ${target}`;
  const steps = [
    missing.length > 0 && `${missing.length} znodes with ${megabytes(missingBytes)} of data are made`,
    different.length > 0 && `${different.length} znodes that differ are overwritten`,
    kept > 0 && `${kept} that are there stay as they are`,
    ephemerals > 0 && `${ephemerals} ephemeral ones are left out: clients make them anew`,
    countersGivenUp > 0 &&
      `sequential names begin anew below ${countersGivenUp} of them, which had many children and none with such a name now`,
  ];
  return `${place}, as it was at ${asOf}: ${steps.filter((step) => step !== false).join('; ')}`;
}
