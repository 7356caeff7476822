import type { Stat } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withReader, type AtOption, type ZnodeReader } from '../../client/znode-reader';
import { checkPath } from '../../input/znode-path';
import { json, statTable, table } from '../../output/format';
import type { Piece } from '../../output/piece';
import { Progress } from '../../output/progress';
import { dateAndTime } from '../../output/times';
import { walkTree } from '../../client/walk-tree';

export interface ListCommandOptions extends AtOption {
  readonly recursive?: boolean;
  readonly stat?: boolean;
  readonly long?: boolean;
}

/** One entry of a listing. `name` is the name of a child, or a full path if the listing is recursive. */
interface Listed {
  readonly name: string;
  /** The znode's stat, or null if the caller may not read the znode. */
  readonly stat: Stat | null;
}

/** Number of rows formatted in one batch. */
const LINES_AT_A_TIME = 1_000;

export async function list(context: Context, path = '/', options: ListCommandOptions): Promise<void> {
  checkPath(path);
  await withReader(context, { path, at: options.at, depth: options.recursive === true ? Infinity : 1 }, (reader) =>
    options.recursive === true
      ? listRecursively(context, reader, path, options.long === true)
      : listChildren(context, reader, path, options),
  );
}

async function listRecursively({ terminal, output }: Context, reader: ZnodeReader, path: string, isLong: boolean): Promise<void> {
  const found: Listed[] = [];
  const progress = new Progress(terminal, 'found');
  await walkTree(reader, path, ({ path: name, stat }) => {
    found.push({ name, stat });
    progress.advance();
  });
  progress.end();
  found.sort(byName);
  if (output === 'json') terminal.out(json(isLong ? found.map(({ name, stat }) => ({ path: name, stat })) : found.map(({ name }) => name)));
  else if (isLong) printLong(terminal, found);
  else terminal.out(found.map(({ name }) => `${name}\n`).join(''));
}

async function listChildren({ terminal, output }: Context, reader: ZnodeReader, path: string, options: ListCommandOptions): Promise<void> {
  const isLong = options.long === true;
  const found: Listed[] = [];
  const widths: number[] = [];
  let own: Stat | null = null;
  for await (const { children, stat } of reader.getChildrenPages(path, { withStat: isLong })) {
    own = stat;
    // If a long-format (-l) listing spans several pages, print each page as it arrives, to limit memory use. The rows then appear in the
    // order in which the server returns them (newest first).
    if (isLong && output === 'table' && stat !== null && stat.numChildren > children.length) printLong(terminal, children, widths);
    else for (const child of children) found.push(child);
    await terminal.drained();
  }
  found.sort(byName);
  if (output === 'json') {
    const children = isLong ? found.map(({ name, stat }) => ({ name, stat })) : found.map(({ name }) => name);
    terminal.out(json(options.stat === true ? { path, children, stat: own } : children));
    return;
  }
  if (isLong) printLong(terminal, found, widths);
  else terminal.out(found.map(({ name }) => `${name}\n`).join(''));
  if (options.stat === true && own !== null) terminal.out(statTable(own));
}

function byName(one: Listed, other: Listed): number {
  return one.name < other.name ? -1 : 1;
}

const HEAD = ['VERSION', 'BYTES', 'CHILDREN', 'KIND', 'CHANGED', 'NAME'];

/**
 * Prints rows in the long (-l) format. `widths` holds the column widths of the rows printed so far, and is empty before the first row is
 * printed.
 */
function printLong(terminal: Context['terminal'], listed: readonly Listed[], widths: number[] = []): void {
  const row = ({ name, stat }: Listed): readonly Piece[] => {
    if (stat === null) return ['-', '-', '-', '-', '-', name];
    const { version, dataLength, numChildren, kind, ownerSessionId, mtimeMs } = stat;
    return [
      String(version),
      String(dataLength),
      String(numChildren),
      kind === 'ephemeral' ? `${kind} of ${ownerSessionId}` : kind,
      mtimeMs === 0 ? '-' : terminal.isInteractive ? dateAndTime(mtimeMs) : new Date(mtimeMs).toISOString(),
      name,
    ];
  };
  for (let at = 0; at < listed.length; at += LINES_AT_A_TIME) {
    const rows = listed.slice(at, at + LINES_AT_A_TIME).map(row);
    terminal.out(table(widths.length === 0 ? [HEAD, ...rows] : rows, widths));
  }
}
