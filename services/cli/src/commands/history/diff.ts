import { ErrorCode, GroveError, type GroveClient, type HistoryMoment, type ZnodeDifference } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withHistory } from '../../client/history-client';
import { warnIfPartial } from '../../client/policy-restriction';
import { CliError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { escapeControlsInLine } from '../../output/escape-controls';
import { resolvedText } from '../../output/moments';
import { colored } from '../../output/piece';
import { plural } from '../../output/plural';
import { checkOrder } from './period';
import { ZnodeDiffer, aclLines, diffPieces, znodeJson } from './znode-diff';

export interface DiffCommandOptions {
  readonly from: HistoryMoment;
  readonly to?: HistoryMoment | 'now';
  readonly recursive?: boolean;
  readonly diff: boolean;
}

/** Implements `grove diff`. */
export async function diff(context: Context, path: string, options: DiffCommandOptions): Promise<void> {
  checkPath(path);
  const { terminal } = context;
  const { from, diff: withData } = options;
  const to = options.to === 'now' ? undefined : options.to;
  checkOrder('--from', from, '--to', to);
  await withHistory(context, async (client) => {
    const recursive = options.recursive !== false;
    if (recursive) await warnIfPartial(context, client, path);
    const { differences, range } = await client.history.diff(path, from, { recursive, withData, ...(to !== undefined && { to }) });
    const code = differences.length === 0 ? await readErrorOf(client, path, range.last.zxid) : null;
    if (code === ErrorCode.NONODE) throw new CliError(`NONODE: ${path} exists at neither moment; check the path`);
    if (code === ErrorCode.NOAUTH) throw new CliError(`NOAUTH: you may not read ${path}; authenticate with --auth`);
    const isJson = context.output === 'json';
    const differ = new ZnodeDiffer();
    if (isJson) terminal.out(`${JSON.stringify({ path, range }).slice(0, -1)},"differences":[`);
    for (const [index, difference] of differences.entries()) {
      if (isJson) terminal.out(`${index === 0 ? '' : ','}\n${JSON.stringify(differenceJson(difference, withData))}`);
      else {
        terminal.out(colored('yellow', typeOf(difference)), `  ${escapeControlsInLine(difference.path)}\n`);
        if (withData) for (const piece of diffPieces(detailsOf(difference, differ))) terminal.out(piece);
      }
      await terminal.drained();
      // Let Ctrl-C through.
      await new Promise(setImmediate);
      if (client.closing.aborted) return;
    }
    if (isJson) terminal.out(']}\n');
    const end = to === undefined ? `now (zxid ${range.last.zxid})` : resolvedText(to, range.last);
    terminal.note(`${plural(differences.length, 'znode differs', 'znodes differ')} between ${resolvedText(from, range.first)} and ${end}`);
  });
}

/** Returns the error code of a read of the znode at a zxid, or null. */
function readErrorOf({ history }: GroveClient, path: string, zxid: number): Promise<number | null> {
  return history.getData(path, zxid).then(
    () => null,
    (error: unknown) => (error instanceof GroveError ? error.code : null),
  );
}

function typeOf({ before, after }: ZnodeDifference): 'created' | 'deleted' | 'recreated' | 'changed' {
  if (before === null) return 'created';
  if (after === null) return 'deleted';
  return before.stat !== null && after.stat !== null && before.stat.czxid !== after.stat.czxid ? 'recreated' : 'changed';
}

function detailsOf({ before, after, dataDiffers, aclDiffers }: ZnodeDifference, differ: ZnodeDiffer): string[] {
  if (before === null || after === null) return differ.wholeLines(before, after);
  if (before.stat === null || after.stat === null) return ['(permission denied)'];
  return [
    ...(before.stat.kind === after.stat.kind ? [] : [`-kind: ${before.stat.kind}`, `+kind: ${after.stat.kind}`]),
    ...(aclDiffers ? aclLines(before, after) : []),
    ...(dataDiffers ? differ.dataLines(before, after) : []),
  ];
}

function differenceJson(difference: ZnodeDifference, withData: boolean): object {
  const { path, dataDiffers, aclDiffers, before, after } = difference;
  return {
    path,
    type: typeOf(difference),
    dataDiffers,
    aclDiffers,
    before: znodeJson(before, withData),
    after: znodeJson(after, withData),
  };
}
