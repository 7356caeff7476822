import { checkPath, withClient } from '../client/context';
import type { Context } from '../client/context';
import { CliError, usageError } from '../errors/cli-error';
import { json, megabytes } from '../output/format';
import type { SourceOptions } from '../backup/continuous-source';
import { loadBackup } from '../backup/load-backup';
import { planRestore } from '../backup/restore-plan';
import type { RestoreMode, RestorePlan } from '../backup/restore-plan';
import { writeRestored } from '../backup/write-restored';
import { Progress } from '../output/progress';
import { isReserved } from '../zookeeper/address';

/** Implements `grove backup restore`. */

export interface RestoreCommandOptions extends SourceOptions {
  readonly force?: boolean;
  readonly missingOnly?: boolean;
  readonly dryRun?: boolean;
}

export async function restoreBackup(
  context: Context,
  file: string,
  path: string | undefined,
  targetPath: string | undefined,
  options: RestoreCommandOptions,
): Promise<void> {
  if (path === undefined) {
    throw usageError(
      `specify the subtree to restore: grove backup restore ${file} PATH. To restore the whole tree, including sessions and sequence numbers, into a new cluster, ` +
        `run grove-replica recover --from ${file} with the replica's settings`,
    );
  }
  const target = checkPath(targetPath ?? checkPath(path));
  if (isReserved(path) || isReserved(target)) throw usageError('/zookeeper is reserved by Grove; recreate quotas with `grove quota set`');
  if (options.force === true && options.missingOnly === true) throw usageError('--force and --missing-only cannot be used together');
  const mode: RestoreMode = options.force === true ? 'force' : options.missingOnly === true ? 'missing' : 'new';
  const { terminal } = context;
  const { state } = await loadBackup(context, file, options);
  const asOf = new Date(state.header.timeMs).toISOString();
  const kind = state.stat(path)?.kind;
  if (kind === undefined)
    throw new CliError(`${path} is not in ${file} (state as of ${asOf}); list its contents with grove backup inspect ${file}`);
  if (kind === 'ephemeral') throw new CliError(`${path} is ephemeral in ${file} and cannot be restored; its client must recreate it`);

  const restoration = { state, path, target, mode };
  let done = 0;
  try {
    const plan = await withClient(context, async (client) => {
      if (client.state !== 'CONNECTED_READ_ONLY') await client.sync();
      const planned = await planRestore(client, restoration);
      const all = planned.missing.length + planned.different.length;
      if (context.output === 'table') terminal.note(describePlan(planned, path, target, asOf));
      for (const each of planned.occupied) {
        terminal.note(
          `${each} is skipped because an ephemeral znode exists at that path. Run the command again after that znode is deleted`,
        );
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
    else terminal.out(`restored ${target}\n`);
  } catch (error) {
    if (done > 0)
      terminal.note(
        `restored ${done} znodes so far; to resume, run the same command with --missing-only${mode === 'force' ? ' or --force' : ''}`,
      );
    throw error;
  }
}

function countsOf({ missing, missingBytes, different, kept, ephemerals }: RestorePlan): Readonly<Record<string, number>> {
  return { created: missing.length, bytes: missingBytes, overwritten: different.length, kept, ephemerals };
}

function describePlan(
  { missing, missingBytes, different, kept, ephemerals, countersGivenUp }: RestorePlan,
  path: string,
  target: string,
  asOf: string,
): string {
  const subject = path === target ? path : `${path} to ${target}`;
  const steps = [
    missing.length > 0 && `create ${missing.length} znodes with ${megabytes(missingBytes)} of data`,
    different.length > 0 && `overwrite ${different.length} znodes that differ`,
    kept > 0 && `keep ${kept} existing znodes`,
    ephemerals > 0 && `skip ${ephemerals} ephemeral znodes`,
    countersGivenUp > 0 &&
      `skip restoring the large sequence counters of ${countersGivenUp} znodes that have no sequential children, so their sequence numbers restart`,
  ];
  return `plan for ${subject}, as of ${asOf}: ${steps.filter((step) => step !== false).join('; ')}`;
}
