import type { BackupHeader, SavedState, StateSizes, SubtreeSize } from '@grove/backup';
import { isReserved } from '@grove/subtree';
import { parentOf } from '@grove/wire';
import { formatAcl } from '../../input/acl-text';
import type { Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, jsonData, megabytes, statTable, table } from '../../output/format';
import type { SourceOptions } from './continuous-source';
import { backupPackage, loadBackup } from './load-backup';

/** Implements `grove backup inspect`, which needs no cluster. */

export interface InspectCommandOptions extends SourceOptions {
  readonly recursive?: boolean;
  readonly data?: boolean;
}

const LARGEST = 10;
/**
 * A subtree is omitted from the "largest subtrees" table if one of its children accounts for at least this fraction of the subtree's size.
 */
const DOMINANT_CHILD_SHARE = 0.9;
/** Length of the data preview, in characters. --data prints all of the data. */
const PREVIEW_CHARACTERS = 200;

export async function inspectBackup(
  context: Context,
  file: string,
  path: string | undefined,
  options: InspectCommandOptions,
): Promise<void> {
  if (path === undefined && options.data === true) throw usageError('--data requires a path');
  if (path !== undefined) checkPath(path);
  const { backup, state } = await loadBackup(context, file, options);
  const { sizesOf } = await backupPackage();
  if (path !== undefined && state.stat(path) === null) {
    throw new CliError(`${path} is not in ${file}; list its parent with grove backup inspect ${file} ${parentOf(path)}`);
  }
  if (options.recursive === true) listAll(context, state, path ?? '/');
  else if (path !== undefined) showZnode(context, state, path, options.data === true, () => sizesOf(state, path));
  else showAll(context, state.header, sizesOf(state), backup?.fileBytes ?? null);
}

function listAll({ terminal, output }: Context, state: SavedState, path: string): void {
  const paths = Array.from(state.walk(path), (each) => each.path).sort();
  terminal.out(output === 'json' ? json(paths) : paths.map((each) => `${each}\n`).join(''));
}

function showZnode({ terminal, output }: Context, state: SavedState, path: string, dataAlone: boolean, sizes: () => StateSizes): void {
  const stat = state.stat(path);
  const data = state.data(path);
  if (stat === null) return;
  if (dataAlone) {
    terminal.out(data ?? new Uint8Array(0));
    return;
  }
  const acl = state.acl(path).map(formatAcl).join(',');
  const subtrees = new Map(sizes().subtrees.map((size) => [size.path, size]));
  const children = state
    .children(path)
    .map((child) => ({
      kind: child.stat.kind,
      ...(subtrees.get(child.path) ?? { path: child.path, znodes: 1, bytes: child.stat.dataLength }),
    }))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
  if (output === 'json') {
    terminal.out(json({ path, stat, acl, ...(data === null ? { data: null } : jsonData(data)), children }));
    return;
  }
  terminal.out(
    statTable(stat),
    table([
      ['acl         ', acl],
      ['data        ', preview(data)],
    ]),
  );
  if (children.length === 0) return;
  const rows = children.map((child) => [String(child.znodes), String(child.bytes), child.kind, child.path]);
  terminal.out('\n', table([['ZNODES', 'BYTES', 'KIND', 'PATH'], ...rows]));
}

function preview(data: Uint8Array | null): string {
  if (data === null) return '(null)';
  const { data: text, encoding } = jsonData(data);
  const shown = encoding === 'utf8' ? JSON.stringify(text.slice(0, PREVIEW_CHARACTERS)) : `base64 ${text.slice(0, PREVIEW_CHARACTERS)}`;
  return text.length > PREVIEW_CHARACTERS ? `${shown} … (use --data to print all)` : shown;
}

function showAll(
  { terminal, output }: Context,
  header: BackupHeader,
  { kinds, bytes, subtrees }: StateSizes,
  fileBytes: number | null,
): void {
  const largest = largestOf(subtrees);
  if (output === 'json') {
    const { timeMs, savedMs, ...more } = header;
    const times = { time: new Date(timeMs).toISOString(), saved: new Date(savedMs).toISOString() };
    terminal.out(json({ ...more, ...times, kinds, dataBytes: bytes, fileBytes, largest }));
    return;
  }
  terminal.out(table(summary(header, kinds, bytes, fileBytes)));
  if (largest.length === 0) return;
  const rows = largest.map((each) => [String(each.znodes), String(each.bytes), each.path]);
  terminal.out('\n', table([['ZNODES', 'BYTES', 'LARGEST SUBTREES'], ...rows]));
}

function summary(header: BackupHeader, kinds: Readonly<Record<string, number>>, bytes: number, fileBytes: number | null): string[][] {
  const { cluster, clusterId: lineageId, clusterUuid, members, znodes, sessions } = header;
  const byKind = Object.entries(kinds).map(([kind, count]) => `${count} ${kind}`);
  return [
    ['cluster', lineageId === '' ? cluster : `${cluster}, recovered as ${lineageId}`],
    ['cluster ID', clusterUuid ?? 'none (requires feature level 4)'],
    ['state as of', `${header.timeMs === 0 ? 'before the first write' : new Date(header.timeMs).toISOString()}, zxid ${header.zxid}`],
    ['saved', `${new Date(header.savedMs).toISOString()}, by Grove ${header.version}, feature level ${header.featureLevel}`],
    ['members', members.map(({ replica, clientAddress }) => `${replica}=${clientAddress}`).join(' ')],
    ['znodes', `${znodes}: ${byKind.join(', ')}`],
    ['data', megabytes(bytes)],
    ['sessions', String(sessions)],
    ...(fileBytes === null ? [] : [['file', megabytes(fileBytes)]]),
    ['digest', `${header.digest}, verified`],
  ];
}

function largestOf(subtrees: readonly SubtreeSize[]): readonly SubtreeSize[] {
  const largestBelow = new Map<string, number>();
  for (const { path, znodes } of subtrees) {
    const parent = parentOf(path);
    largestBelow.set(parent, Math.max(largestBelow.get(parent) ?? 0, znodes));
  }
  return subtrees
    .filter(({ path, znodes }) => path !== '/' && !isReserved(path) && (largestBelow.get(path) ?? 0) < DOMINANT_CHILD_SHARE * znodes)
    .sort((one, other) => other.znodes - one.znodes || (one.path < other.path ? -1 : 1))
    .slice(0, LARGEST);
}
