import { posix } from 'node:path';
import { ErrorCode, GroveError } from '@grove/typescript';
import { batchesOf } from '@grove/subtree';
import type { Context } from '../../client/context';
import { childPages, type ListedZnode } from '../../client/child-pages';
import { withReader, type AtOption, type ZnodeReader } from '../../client/znode-reader';
import { hasCode } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { escapeControlsInLine, textOfBytes } from '../../output/escape-controls';
import { jsonData } from '../../output/format';

export interface TreeOptions extends AtOption {
  readonly depth?: number;
  readonly data?: boolean;
}

/** The number of bytes of a znode's data that the text output shows. */
const PREVIEW_BYTES = 80;
/** The limit for what is read ahead at each level, and the estimated size of one listed znode. */
const READ_AHEAD_BYTES = 1024 * 1024;
const ZNODE_BYTES = 1_024;
const OUTPUT_CHUNK_CHARS = 16_384;

interface Entry extends ListedZnode {
  /** Undefined if the data was not read, and null for null data. */
  readonly data?: Uint8Array | null;
  /** Sorted by name. Undefined if the children were not read. */
  readonly children?: readonly ListedZnode[];
}

interface Position {
  readonly depth: number;
  /** The lines to the left of the znode's branch. */
  readonly indent: string;
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

/** The text before and after the descendants of a znode. */
interface Format {
  open(entry: Entry, position: Position): string;
  close(entry: Entry, position: Position): string;
}

const textFormat: Format = {
  open: (entry, { depth, indent, isLast }) => {
    const name = depth === 0 ? entry.path : `${indent}${isLast ? '└── ' : '├── '}${posix.basename(entry.path)}`;
    return `${escapeControlsInLine(name + annotationsOf(entry) + previewOf(entry))}\n`;
  },
  close: () => '',
};

const jsonFormat: Format = {
  open: ({ path, stat, data, children }, { isFirst }) => {
    const fields = JSON.stringify({
      path,
      name: posix.basename(path),
      ...(stat === null ? { unreadable: true } : { kind: stat.kind, numChildren: stat.numChildren }),
      ...(data !== undefined && (data === null ? { data } : jsonData(data))),
    });
    return `${isFirst ? '' : ','}${children === undefined ? fields : `${fields.slice(0, -1)},"children":[`}`;
  },
  close: ({ children }, { depth }) => `${children === undefined ? '' : ']}'}${depth === 0 ? '\n' : ''}`,
};

function annotationsOf({ stat, children }: Entry): string {
  if (stat === null) return ' [permission denied]';
  const { kind, numChildren } = stat;
  const hidden = children === undefined && numChildren > 0 ? ` [${numChildren} ${numChildren === 1 ? 'child' : 'children'}]` : '';
  return `${kind === 'persistent' ? '' : ` [${kind}]`}${hidden}`;
}

function previewOf({ data }: Entry): string {
  if (data === undefined || data === null || data.length === 0) return '';
  if (data.length <= PREVIEW_BYTES) return ` = ${textOfBytes(data)}`;
  // Do not cut a UTF-8 sequence, which has up to three continuation bytes.
  let end = PREVIEW_BYTES;
  while (end > PREVIEW_BYTES - 3 && ((data[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return ` = ${textOfBytes(data.subarray(0, end))}… (${data.length} bytes)`;
}

/** Prints a subtree while reading it. Returns exit code 1 if part of it is unreadable. */
export async function tree(context: Context, path = '/', options: TreeOptions): Promise<number> {
  checkPath(path);
  const { terminal } = context;
  const format = context.output === 'json' ? jsonFormat : textFormat;
  const withData = options.data === true;
  let unreadable = 0;
  let pending = '';
  const write = (text: string): void => {
    pending += text;
    if (pending.length < OUTPUT_CHUNK_CHARS) return;
    terminal.out(pending);
    pending = '';
  };
  const print = async (reader: ZnodeReader, siblings: readonly ListedZnode[], depth: number, indent: string): Promise<void> => {
    const withChildren = depth < (options.depth ?? Infinity);
    const sizeOf = ({ stat }: ListedZnode): number =>
      ZNODE_BYTES * (1 + (withChildren ? (stat?.numChildren ?? 0) : 0)) + (withData ? (stat?.dataLength ?? 0) : 0);
    let index = 0;
    for (const batch of batchesOf(siblings, sizeOf, READ_AHEAD_BYTES)) {
      await terminal.drained();
      for (const entry of await Promise.all(batch.map((znode) => entryOf(reader, znode, withData, withChildren)))) {
        const position = { depth, indent, isFirst: index === 0, isLast: index === siblings.length - 1 };
        index += 1;
        if (entry.stat === null) unreadable += 1;
        write(format.open(entry, position));
        await print(reader, entry.children ?? [], depth + 1, depth === 0 ? '' : indent + (position.isLast ? '    ' : '│   '));
        write(format.close(entry, position));
      }
    }
  };
  await withReader(context, { path, at: options.at, depth: options.depth ?? Infinity, withData }, async (reader) => {
    const stat = await reader.exists(path);
    if (stat === null) throw new GroveError(ErrorCode.NONODE, path);
    await print(reader, [{ path, stat }], 0, '');
  });
  terminal.out(pending);
  if (unreadable === 0) return 0;
  terminal.note(`grove: NOAUTH: the tree is incomplete (unreadable znodes: ${unreadable}); authenticate with --auth to see all of it`);
  return 1;
}

async function entryOf(reader: ZnodeReader, znode: ListedZnode, withData: boolean, withChildren: boolean): Promise<Entry> {
  const { path, stat } = znode;
  if (stat === null) return znode;
  try {
    const content = withData ? await reader.getData(path) : null;
    const children: ListedZnode[] = [];
    if (withChildren && stat.numChildren > 0) for await (const page of childPages(reader, path)) children.push(...page);
    return {
      ...znode,
      ...(content !== null && { data: content.noData === true ? null : content.data }),
      ...(withChildren && { children: children.sort((one, other) => (one.path < other.path ? -1 : 1)) }),
    };
  } catch (error) {
    if (hasCode(error, ErrorCode.NOAUTH)) return { path, stat: null };
    // A znode that was deleted since its parent was listed is shown without data.
    if (hasCode(error, ErrorCode.NONODE)) return znode;
    throw error;
  }
}
