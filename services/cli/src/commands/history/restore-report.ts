import type { RestoreAction, RestoreResult } from '@grove/typescript';
import { escapeControlsInLine } from '../../output/escape-controls';
import { plural } from '../../output/plural';

/** The maximum number of paths that are listed for one action. */
const LISTED_MAX = 20;

/**
 * For each action, its line in a preview and in a result, and whether all paths are listed or only those with a
 * reason. `#` stands for the number of znodes.
 */
const LINES: readonly (readonly [RestoreAction, string, string, boolean])[] = [
  ['create', 'recreate #', 'recreated #', true],
  ['overwrite', 'overwrite # changed since then', 'overwrote #', true],
  ['delete', 'delete # created since then', 'deleted #', true],
  ['keepChanged', 'keep # changed since then (see --overwrite)', 'kept # changed since then', true],
  ['keepNewer', 'keep # created since then (see --delete-newer)', 'kept # created since then', true],
  ['skipEphemeral', 'skip # of kind ephemeral', 'skipped # of kind ephemeral', false],
  ['conflict', 'skip # with a conflict', 'skipped # with a conflict', true],
  ['failed', 'cannot restore #', 'failed to restore #', true],
];

export function previewLines(result: RestoreResult): string[] {
  return LINES.flatMap(([action, text, , isListed]) => linesOf(result, action, text, isListed));
}

/** Lists only the paths that the preview could not foresee. */
export function resultLines(result: RestoreResult): string[] {
  return LINES.flatMap(([action, , text]) => linesOf(result, action, text, action === 'conflict' || action === 'failed'));
}

function linesOf({ steps, counts }: RestoreResult, action: RestoreAction, text: string, isListed: boolean): string[] {
  const count = counts[action];
  if (count === 0) return [];
  const head = text.replace('#', plural(count, 'znode'));
  const listed = steps.filter((step) => step.action === action && (isListed || step.reason !== '')).slice(0, LISTED_MAX);
  if (listed.length === 0) return [head];
  return [
    `${head}:`,
    ...listed.map(({ path, reason }) => `  ${escapeControlsInLine(reason === '' ? path : `${path} (${reason})`)}`),
    ...(count > listed.length ? [`  and ${count - listed.length} more (--json lists all)`] : []),
  ];
}
