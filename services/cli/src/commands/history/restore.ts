import { ErrorCode, type GroveClient, type HistoryMoment, type RestoreOptions, type RestoreResult } from '@grove/typescript';
import { findEarlierDeletions, type EarlierDeletions } from '@grove/diagnosis';
import { isReservedIn } from '../../client/chroot';
import type { Context } from '../../client/context';
import { withHistory } from '../../client/history-client';
import { checkDenials, requireVisibleSubtree } from '../../client/policy-restriction';
import { suggestedCommand } from '../../client/suggested-command';
import { hasCode, usageError } from '../../errors/cli-error';
import { parseAcl } from '../../input/acl-text';
import { checkPath } from '../../input/znode-path';
import { escapeControlsInLine } from '../../output/escape-controls';
import { json } from '../../output/format';
import { outputTimeFormat, resolvedText } from '../../output/moments';
import { colored } from '../../output/piece';
import { plural } from '../../output/plural';
import { Progress } from '../../output/progress';
import { choose, confirm } from './confirm';
import { changeReaderOf, earlierLines } from './earlier-deletions';
import { planElsewhere, type RestorePlan } from './restore-elsewhere';
import { previewLines, resultLines } from './restore-report';

export interface RestoreCommandOptions {
  readonly at: HistoryMoment;
  readonly until?: number;
  readonly to?: string;
  readonly acl?: string;
  readonly ignoreDenials?: boolean;
  readonly skipHidden?: boolean;
  readonly dryRun?: boolean;
  readonly overwrite?: boolean;
  readonly deleteNewer?: boolean;
  readonly missingOnly?: boolean;
  readonly exact?: boolean;
  readonly recursive?: boolean;
  readonly yes?: boolean;
}

interface RestoreState {
  earlier: EarlierDeletions | null;
  /** True if the user wants the given moment, even in the middle of a recursive deletion. */
  isExact: boolean;
  writing: { readonly zxid: number; readonly progress: Progress } | null;
}

/** Implements `grove restore`. Returns exit code 1 if a znode was left unrestored, unless the options ask for that. */
export async function restore(context: Context, path: string, options: RestoreCommandOptions): Promise<number> {
  checkPath(path);
  if (isReservedIn(context, path)) throw usageError('/zookeeper is reserved by Grove; use `grove quota set` or `grove access`');
  const { at, dryRun = false, overwrite = false, deleteNewer = false, missingOnly = false, recursive = true } = options;
  if (missingOnly && (overwrite || deleteNewer)) throw usageError('--missing-only cannot be used with --overwrite or --delete-newer');
  const to = destinationOf(context, path, options);
  const acl = options.acl === undefined ? null : parseAcl(options.acl);
  const { terminal } = context;
  const isJson = context.output === 'json';
  const subject = to === null ? path : `${path} to ${to}`;
  const mode = { overwrite, deleteNewer, recursive };
  const print = (lines: readonly string[]): void => terminal.out(lines.map((line) => `${line}\n`).join(''));
  const state: RestoreState = { earlier: null, isExact: options.exact === true, writing: null };
  /** Prints the plan for a moment, and the deletions that it leaves in place. */
  const planFor = async (client: GroveClient, moment: HistoryMoment): Promise<RestorePlan> => {
    terminal.progress('comparing …');
    const planned = await (to === null
      ? planInPlace(client, path, moment, mode, options.until)
      : planElsewhere(context, client, path, moment, { ...mode, to, acl }));
    const { preview } = planned;
    const { first } = preview.range;
    if (!deleteNewer) await checkExisted(client, path, preview);
    state.earlier = recursive && !state.isExact ? await findEarlierDeletions(changeReaderOf(client), path, first) : null;
    const plan = [`plan for ${escapeControlsInLine(subject)}, as of ${resolvedText(moment, first, outputTimeFormat(terminal))}:`];
    plan.push(...(preview.steps.length === 0 ? ['nothing differs'] : previewLines(preview)).map((line) => `  ${line}`));
    if (state.earlier !== null) plan.push(...earlierLines(state.earlier));
    if (dryRun && !isJson) print(plan);
    else for (const line of plan) terminal.note(line);
    return planned;
  };
  const result = await withHistory(context, async (client) => {
    await checkDenials(client, { source: path, destination: to ?? path, ignoreDenials: options.ignoreDenials });
    if (recursive) await requireVisibleSubtree(context, client, path, options.skipHidden);
    let planned = await planFor(client, at);
    while (splitsBurst(state.earlier) && !state.isExact && !dryRun && options.yes !== true && terminal.ask !== undefined) {
      const { zxid } = state.earlier;
      if (await choose(context, `Plan for zxid ${zxid} instead, to undo the whole deletion?`)) planned = await planFor(client, zxid);
      else state.isExact = true;
    }
    const { preview } = planned;
    if (dryRun || writesOf(preview) === 0) return preview;
    if (options.yes !== true) await confirm(context, `Restore ${subject}?`);
    const progress = new Progress(terminal, 'restoring', { total: preview.steps.length });
    state.writing = { zxid: preview.range.first.zxid, progress };
    // Znodes that were changed after the preview are reported too, but are not part of the work.
    const previewed = new Set(preview.steps.map((step) => step.path));
    return planned.run((steps) => progress.advance(steps.filter((step) => previewed.has(step.path)).length));
  }).catch((error: unknown) => {
    if (state.writing !== null) {
      const { zxid, progress } = state.writing;
      terminal.note(`grove: the restore stopped after at least ${progress.done} of ${progress.total ?? 0} znodes. To continue, run:`);
      terminal.note(`  ${repeatCommand(context, path, zxid, { ...options, exact: state.isExact })}`);
    }
    throw error;
  });
  terminal.progress('');
  const problems = problemsOf(result, missingOnly || overwrite);
  const { earlier } = state;
  if (splitsBurst(earlier) && !state.isExact) {
    const missing = plural(earlier.paths.length, 'znode was', 'znodes were');
    const command = repeatCommand(context, path, earlier.zxid, options);
    problems.push(`the undo is incomplete: ${missing} deleted just before this moment. Pass --exact to accept that, or run:\n  ${command}`);
  }
  const { range, counts, steps } = result;
  if (isJson)
    terminal.out(json({ path, ...(to !== null && { to }), range, dryRun, complete: problems.length === 0, counts, steps, earlier }));
  else if (dryRun) print(['nothing was changed (--dry-run)']);
  else print(state.writing === null ? ['nothing was changed'] : resultLines(result));
  if (dryRun) return 0;
  for (const problem of problems) terminal.note(colored('red', 'grove:'), ` ${problem}`);
  return problems.length === 0 ? 0 : 1;
}

function destinationOf(context: Context, path: string, { to = path, acl, deleteNewer }: RestoreCommandOptions): string | null {
  if (isReservedIn(context, checkPath(to))) throw usageError('/zookeeper is reserved by Grove; specify another path with --to');
  if (to === path && acl !== undefined) throw usageError('--acl requires --to with another path');
  if (to !== path && deleteNewer === true) throw usageError('--delete-newer cannot be used with --to; restore to a new path instead');
  return to === path ? null : to;
}

async function planInPlace(
  { history }: GroveClient,
  path: string,
  at: HistoryMoment,
  mode: RestoreOptions,
  until?: number,
): Promise<RestorePlan> {
  /** The replica reports a change after `until` as a conflict, but the user has asked to keep it. */
  const keepingLater = async (result: RestoreResult): Promise<RestoreResult> => {
    if (until === undefined || result.counts.conflict === 0) return result;
    const { differences } = await history.diff(path, until, { recursive: mode.recursive !== false, withData: false });
    const later = new Set(differences.map((difference) => difference.path));
    const counts = { ...result.counts };
    const steps = result.steps.map((step) => {
      if (step.action !== 'conflict' || !later.has(step.path)) return step;
      counts.conflict -= 1;
      counts.keepChanged += 1;
      return { ...step, action: 'keepChanged' as const, reason: 'it was changed after --until' };
    });
    return { ...result, steps, counts };
  };
  const preview = await history.restore(path, at, { ...mode, dryRun: true, previewedZxid: until ?? 0 }).then(keepingLater);
  const { first, last } = preview.range;
  return {
    preview,
    run: (onProgress) =>
      history.restore(path, first.zxid, { ...mode, previewedZxid: until ?? last.zxid, allowPartial: true, onProgress }).then(keepingLater),
  };
}

function splitsBurst(earlier: EarlierDeletions | null): earlier is EarlierDeletions {
  return earlier !== null && earlier.burstRoot !== null;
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

function problemsOf({ counts: { keepChanged, conflict, failed } }: RestoreResult, acceptsKept: boolean): string[] {
  const were = (count: number): string => plural(count, 'znode was', 'znodes were');
  return [
    keepChanged > 0 &&
      !acceptsKept &&
      `${were(keepChanged)} changed in the meantime and not restored; pass --overwrite to replace the changes, or --missing-only to accept them`,
    conflict > 0 && `${were(conflict)} not restored because of a conflict; check them with \`grove log\`, then run the command again`,
    failed > 0 && `${were(failed)} not restored because of an error; correct it, then run the command again`,
  ].filter((problem) => problem !== false);
}

/** Names the zxid, because a moment such as "10m ago" would select another state later. */
function repeatCommand(context: Context, path: string, zxid: number, options: RestoreCommandOptions): string {
  const flags = [
    ...(options.until === undefined ? [] : ['--until', String(options.until)]),
    ...(options.to === undefined ? [] : ['--to', options.to]),
    ...(options.acl === undefined ? [] : ['--acl', options.acl]),
    options.ignoreDenials === true && '--ignore-denials',
    options.skipHidden === true && '--skip-hidden',
    options.overwrite === true && '--overwrite',
    options.deleteNewer === true && '--delete-newer',
    options.missingOnly === true && '--missing-only',
    options.exact === true && '--exact',
    options.recursive === false && '--no-recursive',
  ];
  return suggestedCommand(context, ['restore', path, '--at', String(zxid), ...flags.filter((flag) => flag !== false)]);
}
