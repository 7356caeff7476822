import { ErrorCode } from '@grove/client';
import type { GroveClient, HistoryMoment, RestoreResult } from '@grove/client';
import { checkPath } from '../client/context';
import type { Context } from '../client/context';
import { withHistory } from '../client/history-client';
import { suggestedCommand } from '../client/suggested-command';
import { hasCode, usageError } from '../errors/cli-error';
import { escapeControlsInLine } from '../output/escape-controls';
import { json } from '../output/format';
import { outputTimeFormat, resolvedText } from '../output/moments';
import { colored } from '../output/piece';
import { plural } from '../output/plural';
import { Progress } from '../output/progress';
import { isReserved } from '../zookeeper/address';
import { confirm } from './confirm';
import { previewLines, resultLines } from './restore-report';

export interface RestoreCommandOptions {
  readonly at: HistoryMoment;
  readonly dryRun?: boolean;
  readonly overwrite?: boolean;
  readonly deleteNewer?: boolean;
  readonly missingOnly?: boolean;
  readonly recursive?: boolean;
  readonly yes?: boolean;
}

/** Implements `grove restore`. Returns exit code 1 if a znode was left unrestored, unless the options ask for that. */
export async function restore(context: Context, path: string, options: RestoreCommandOptions): Promise<number> {
  checkPath(path);
  if (isReserved(path)) throw usageError('/zookeeper is reserved by Grove; use `grove quota set` or `grove access`');
  const { at, dryRun = false, overwrite = false, deleteNewer = false, missingOnly = false, recursive = true } = options;
  if (missingOnly && (overwrite || deleteNewer)) throw usageError('--missing-only cannot be used with --overwrite or --delete-newer');
  const { terminal } = context;
  const isJson = context.output === 'json';
  const mode = { overwrite, deleteNewer, recursive };
  const print = (lines: readonly string[]): void => terminal.out(lines.map((line) => `${line}\n`).join(''));
  const state: { writing: { readonly zxid: number; readonly progress: Progress } | null } = { writing: null };
  const result = await withHistory(context, async (client) => {
    terminal.progress('comparing …');
    const preview = await client.history.restore(path, at, { ...mode, dryRun: true });
    const { first, last } = preview.range;
    if (!deleteNewer) await checkExisted(client, path, preview);
    const plan = [`plan for ${escapeControlsInLine(path)}, as of ${resolvedText(at, first, outputTimeFormat(terminal))}:`];
    plan.push(...(preview.steps.length === 0 ? ['nothing differs'] : previewLines(preview)).map((line) => `  ${line}`));
    if (dryRun && !isJson) print(plan);
    else for (const line of plan) terminal.note(line);
    if (dryRun || writesOf(preview) === 0) return preview;
    if (options.yes !== true) await confirm(context, `Restore ${path}?`);
    const progress = new Progress(terminal, 'restoring', { total: preview.steps.length });
    state.writing = { zxid: first.zxid, progress };
    return client.history.restore(path, first.zxid, {
      ...mode,
      previewedZxid: last.zxid,
      onProgress: (steps) => progress.advance(steps.length),
    });
  }).catch((error: unknown) => {
    if (state.writing !== null) {
      const { zxid, progress } = state.writing;
      terminal.note(`grove: the restore stopped after at least ${progress.done} of ${progress.total ?? 0} znodes. To continue, run:`);
      terminal.note(`  ${repeatCommand(context, path, zxid, options)}`);
    }
    throw error;
  });
  terminal.progress('');
  const problems = problemsOf(result, missingOnly);
  const { range, counts, steps } = result;
  if (isJson) terminal.out(json({ path, range, dryRun, complete: problems.length === 0, counts, steps }));
  else if (dryRun) print(['nothing was changed (--dry-run)']);
  else print(state.writing === null ? ['nothing was changed'] : resultLines(result));
  if (dryRun) return 0;
  for (const problem of problems) terminal.note(colored('red', 'grove:'), ` ${problem}`);
  return problems.length === 0 ? 0 : 1;
}

function writesOf({ counts }: RestoreResult): number {
  return counts.create + counts.overwrite + counts.delete;
}

/** Throws NONODE if the path did not exist at the moment. A mistyped path, or the zxid of the deletion itself, must not look like success. */
async function checkExisted({ history }: GroveClient, path: string, preview: RestoreResult): Promise<void> {
  if (writesOf(preview) > 0) return;
  await history.getData(path, preview.range.first.zxid).catch((error: unknown) => {
    if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
  });
}

function problemsOf({ counts: { keepChanged, conflict, failed } }: RestoreResult, isMissingOnly: boolean): string[] {
  const were = (count: number): string => plural(count, 'znode was', 'znodes were');
  return [
    keepChanged > 0 &&
      !isMissingOnly &&
      `${were(keepChanged)} changed in the meantime and not restored; pass --overwrite to replace the changes, or --missing-only to accept them`,
    conflict > 0 && `${were(conflict)} not restored because of a conflict; check them with \`grove log\`, then run the command again`,
    failed > 0 && `${were(failed)} not restored because of an error; correct it, then run the command again`,
  ].filter((problem) => problem !== false);
}

/** Names the zxid, because a moment such as "10m ago" would select another state later. */
function repeatCommand(context: Context, path: string, zxid: number, options: RestoreCommandOptions): string {
  const flags = [
    options.overwrite === true && '--overwrite',
    options.deleteNewer === true && '--delete-newer',
    options.missingOnly === true && '--missing-only',
    options.recursive === false && '--no-recursive',
  ];
  return suggestedCommand(context, ['restore', path, '--at', String(zxid), ...flags.filter((flag) => flag !== false)]);
}
