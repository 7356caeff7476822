import {
  ErrorCode,
  GroveError,
  type Acl,
  type GroveClient,
  type HistoricalZnode,
  type HistoryMoment,
  type PastSubtree,
  type Stat,
} from '@grove/typescript';
import { isUnchangedSince } from '@grove/subtree/paths';
import { hasCode } from '../errors/cli-error';
import { resolvedText } from '../output/moments';
import type { Context } from './context';
import { withHistory } from './history-client';
import { warnIfPartial } from './policy-restriction';
import { withClient } from './session';

interface Page {
  readonly children: readonly { readonly name: string; readonly stat: Stat | null }[];
  readonly stat: Stat;
}

/** The reads that `get`, `stat`, `ls`, `tree` and `acl get` make. GroveClient implements them for the current state. */
export interface ZnodeReader {
  exists(path: string): Promise<Stat | null>;
  getData(path: string): Promise<{ readonly data: Uint8Array; readonly noData?: boolean; readonly stat: Stat }>;
  getAcl(path: string): Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat }>;
  getChildrenPages(path: string, options: { readonly withStat: boolean; readonly pageSize?: number }): AsyncIterable<Page>;
}

export interface AtOption {
  readonly at?: HistoryMoment;
}

/** What a command reads. A past state is fetched in one query, so its extent must be known in advance. */
interface Extent {
  readonly path: string;
  readonly at: HistoryMoment | undefined;
  /** The number of levels below `path`; Infinity for all. */
  readonly depth: number;
  readonly withData?: boolean;
}

/** Runs `work` on the current state, or on the state at a moment, which is then named on stderr. */
export function withReader<T>(context: Context, extent: Extent, work: (reader: ZnodeReader) => Promise<T>): Promise<T> {
  const { path, at, depth, withData = false } = extent;
  const read = async (client: GroveClient, reader: ZnodeReader): Promise<T> => {
    const result = await work(reader);
    if (depth > 1) await warnIfPartial(context, client, path);
    return result;
  };
  const subtreeAt = ({ history }: GroveClient, moment: HistoryMoment): Promise<PastSubtree> =>
    history.subtree(path, moment, { withData, ...(depth < 2 ** 31 && { maxDepth: depth }) });
  if (at === undefined) {
    return withClient(context, async (client) => {
      if (depth <= (withData ? 0 : 1)) return read(client, client);
      // A missing root needs no query of the history.
      if ((await client.exists(path)) === null) throw new GroveError(ErrorCode.NONODE, path);
      const readAt = (zxid: number): Promise<ZnodeReader> =>
        subtreeAt(client, zxid).then(
          ({ nodes }) => pastReader(nodes),
          (error: unknown) => {
            if (!(error instanceof GroveError)) throw error;
            context.terminal.note(
              `grove: ${path} is changing, and the output can mix its states, because the history failed: ${error.message}`,
            );
            return client;
          },
        );
      return read(client, pinnedReader(client, client.lastZxid, readAt));
    });
  }
  return withHistory(context, async (client) => {
    const { history } = client;
    const past =
      depth === 0 ? await history.getData(path, at).then((root) => ({ nodes: [root], at: root.at })) : await subtreeAt(client, at);
    context.terminal.note(`as of ${resolvedText(at, past.at)}`);
    return read(client, pastReader(past.nodes));
  });
}

/** Reads the state at a zxid: from the tree for a znode that has not changed since, and otherwise from `readAt`. */
function pinnedReader(client: GroveClient, zxid: number, readAt: (zxid: number) => Promise<ZnodeReader>): ZnodeReader {
  let past: Promise<ZnodeReader> | undefined;
  const pinned = async <Result>(
    read: (reader: ZnodeReader) => Promise<Result>,
    statsOf: (result: Result) => readonly (Stat | null)[],
  ): Promise<Result> => {
    try {
      const result = await read(client);
      if (statsOf(result).every((stat) => stat === null || isUnchangedSince(stat, zxid))) return result;
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
    }
    return read(await (past ??= readAt(zxid)));
  };
  return {
    exists: (path) =>
      pinned(
        (reader) => reader.exists(path),
        (stat) => [stat],
      ),
    getData: (path) =>
      pinned(
        (reader) => reader.getData(path),
        ({ stat }) => [stat],
      ),
    getAcl: (path) => client.getAcl(path),
    async *getChildrenPages(path, options) {
      const readPages = async (reader: ZnodeReader): Promise<Page[]> => {
        const pages: Page[] = [];
        for await (const page of reader.getChildrenPages(path, options)) pages.push(page);
        return pages;
      };
      yield* await pinned(readPages, (pages) => pages.flatMap((page) => [page, ...page.children]).map(({ stat }) => stat));
    },
  };
}

function pastReader(nodes: readonly HistoricalZnode[]): ZnodeReader {
  const entries = new Map<string, { readonly znode: HistoricalZnode; readonly children: Page['children'][number][] }>();
  for (const znode of nodes) {
    const slash = znode.path.lastIndexOf('/');
    entries.get(znode.path.slice(0, slash || 1))?.children.push({ name: znode.path.slice(slash + 1), stat: znode.stat });
    entries.set(znode.path, { znode, children: [] });
  }
  const read = (path: string): Promise<Page & Pick<HistoricalZnode, 'data' | 'noData' | 'acl'>> => {
    const entry = entries.get(path);
    if (entry === undefined) return Promise.reject(new GroveError(ErrorCode.NONODE, path));
    const { data, noData, acl, stat } = entry.znode;
    if (stat === null) return Promise.reject(new GroveError(ErrorCode.NOAUTH, path));
    return Promise.resolve({ data, noData, acl, stat, children: entry.children });
  };
  return {
    exists: async (path) => (entries.has(path) ? (await read(path)).stat : null),
    getData: read,
    getAcl: read,
    async *getChildrenPages(path) {
      yield await read(path);
    },
  };
}
