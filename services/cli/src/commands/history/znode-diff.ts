import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { HistoricalZnode } from '@grove/typescript';
import { structuredPatch } from 'diff';
import { counterOf } from '@grove/subtree';
import { formatAcl, formatPermissions } from '../../input/acl-text';
import { escapeControls, escapeControlsInLine } from '../../output/escape-controls';
import { jsonData } from '../../output/format';
import { colored, type Color, type Piece } from '../../output/piece';
import { plural } from '../../output/plural';

/** A line diff takes quadratic time in the worst case, so each has a time limit. After `BUDGET_MS` in total, the limit is lower. */
const TIMEOUT_MS = 500;
const BUDGET_MS = 3_000;
const TIMEOUT_MS_MIN = 20;
const CONTEXT_LINES = 3;
const INDENT = '    ';
const OPEN_ACL = 'world:anyone:cdrwa';
const LINE_COLORS: Readonly<Record<string, Color | undefined>> = { '-': 'red', '+': 'green', '@': 'cyan' };

type Side = HistoricalZnode | null;
/** A value to compare, or null if the znode does not exist. A null `stat` means that the caller may not read it. */
export type DataSide = (Pick<HistoricalZnode, 'data' | 'noData'> & Partial<Pick<HistoricalZnode, 'stat'>>) | null;

/** Describes how a znode differs between two states, as lines of text. */
export class ZnodeDiffer {
  private spentMs = 0;

  dataLines(before: DataSide, after: DataSide): string[] {
    const [from, to] = [textOf(before), textOf(after)];
    const summary = (): string[] => [...(before ? [`-(${summaryOf(before)})`] : []), ...(after ? [`+(${summaryOf(after)})`] : [])];
    if (from === null || to === null) return summary();
    if (before === null || after === null) return linesOf(from + to).map((line) => (before === null ? '+' : '-') + line);
    if (from === to) return before.noData === after.noData ? ['(same data)'] : summary();
    // Most values have no final newline. It is worth a remark only if it was added or removed.
    const ended = (text: string): string => (text === '' || from.endsWith('\n') || to.endsWith('\n') ? text : `${text}\n`);
    const isOneLine = (text: string): boolean => text !== '' && !text.includes('\n');
    if (isOneLine(from) && isOneLine(to)) return [`-${from}`, `+${to}`];
    const startMs = performance.now();
    const timeout = this.spentMs < BUDGET_MS ? TIMEOUT_MS : TIMEOUT_MS_MIN;
    const patch = structuredPatch('', '', ended(from), ended(to), '', '', { context: CONTEXT_LINES, timeout });
    this.spentMs += performance.now() - startMs;
    if (patch === undefined) return [...summary(), '(too many differences to show; use --json or `grove get --at`)'];
    if (linesOf(from).length <= 1 && linesOf(to).length <= 1) return patch.hunks.flatMap(({ lines }) => lines);
    const span = (start: number, lines: number): string => `${lines === 0 ? start - 1 : start},${lines}`;
    return patch.hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
      `@@ -${span(oldStart, oldLines)} +${span(newStart, newLines)} @@`,
      ...lines,
    ]);
  }

  /** Describes a znode that was created or deleted. Defaults are omitted. */
  wholeLines(before: Side, after: Side): string[] {
    const znode = before ?? after;
    if (znode === null) return [];
    if (znode.stat === null) return ['(permission denied)'];
    const { kind } = znode.stat;
    return [
      ...(kind === 'persistent' ? [] : [`kind: ${kind}`]),
      ...(aclText(znode) === OPEN_ACL ? [] : [`ACL: ${aclText(znode)}`]),
      ...this.dataLines(before, after),
    ];
  }
}

export function aclLines(before: Side, after: Side): string[] {
  const [from, to] = [aclText(before), aclText(after)];
  return from === to ? [`ACL: ${to}${to.includes('digest:') ? ' (password hashes are not shown)' : ''}`] : [`-ACL: ${from}`, `+ACL: ${to}`];
}

export function counterLines(after: Side): string[] {
  return after?.stat ? [`next sequence number: ${counterOf(after.stat)}`] : [];
}

/** Indents, escapes and colors lines. They are escaped for a pipe too, so that data cannot imitate the output's structure. */
export function diffPieces(lines: readonly string[]): Piece[] {
  const runs: { readonly color: Color | undefined; text: string }[] = [];
  for (const line of lines) {
    const color = LINE_COLORS[line.charAt(0)];
    const text = `${INDENT}${escapeControls(line)}\n`;
    const last = runs.at(-1);
    if (last !== undefined && last.color === color) last.text += text;
    else runs.push({ color, text });
  }
  return runs.map(({ color, text }) => (color === undefined ? text : colored(color, text)));
}

export function znodeJson(znode: Side, withData: boolean): object | null {
  if (znode === null) return null;
  if (znode.stat === null) return { unreadable: true };
  return {
    ...(withData && (znode.noData ? { data: null } : jsonData(znode.data))),
    stat: znode.stat,
    acl: znode.acl.map(({ rights, identity }) => ({ ...identity, rights: formatPermissions(rights) })),
  };
}

function aclText(znode: Side): string {
  if (znode?.stat === null) return '(permission denied)';
  return escapeControlsInLine(znode?.acl.map(formatAcl).join(',') ?? '');
}

/** Returns null if the data is not text or is unreadable. */
function textOf(znode: DataSide): string | null {
  if (znode === null) return '';
  return znode.stat !== null && isUtf8(znode.data) && !znode.data.includes(0) ? Buffer.from(znode.data).toString() : null;
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function summaryOf(znode: NonNullable<DataSide>): string {
  const { data, noData, stat } = znode;
  if (stat === null) return 'permission denied';
  if (data.length === 0) return noData ? 'null data' : 'empty data';
  const kind = data[0] === 0x1f && data[1] === 0x8b ? 'gzip data' : textOf(znode) === null ? 'binary data' : 'text';
  const hash = kind === 'text' ? '' : `, SHA-256 ${createHash('sha256').update(data).digest('hex').slice(0, 8)}`;
  return `${kind}, ${plural(data.length, 'byte')}${hash}`;
}
