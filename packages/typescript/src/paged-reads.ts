import { childrenTokenUpTo, type GetChildrenRequest, type ResultOf } from '@grove/wire';
import { checkOptions, numberOf } from './argument-checks';
import type { ChildrenOptions, SubtreeOptions } from './client-options';
import type { OperationOf } from './operations';
import { childrenTypes, subtreeTypes } from './option-types';
import type { RequestSender } from './request-sender';
import { childrenPageOf } from './result-mappers';
import type { ChildrenPage, Subtree, SubtreeZnode } from './results';
import { withAccessors } from './session';

/** The reads that take one request per page. */

const CHILDREN_PER_PAGE = 1_000;

interface Page<Type extends 'getChildren' | 'getSubtree'> {
  readonly result: ResultOf<Type>;
  readonly zxid: number;
}

const page = { of: <Result>(result: Result, zxid: number): { readonly result: Result; readonly zxid: number } => ({ result, zxid }) };

/** Copies a page token, because it is still needed after the response frame has been discarded. */
function keptToken(token: Uint8Array | undefined): Uint8Array | undefined {
  return token === undefined || token.length === 0 ? undefined : new Uint8Array(token);
}

export async function* childrenPages(
  sender: RequestSender,
  path: string,
  options: ChildrenOptions,
): AsyncGenerator<ChildrenPage, void, undefined> {
  checkOptions(options, childrenTypes);
  const { watch, withData = false, withStat, pageSize, createdUpTo, skipTag, ...otherOptions } = options;
  let pageToken = typeof createdUpTo === 'number' ? childrenTokenUpTo(createdUpTo) : undefined;
  if (pageToken !== undefined && typeof watch === 'function') throw new TypeError('createdUpTo cannot be combined with watch');
  let isFirst = true;
  do {
    const operation: GetChildrenRequest = {
      type: 'getChildren',
      path,
      watch: isFirst && typeof watch === 'function',
      pageSize: pageSize ?? CHILDREN_PER_PAGE,
      ...(pageToken !== undefined && { pageToken }),
      ...(typeof skipTag === 'string' && { skipTag }),
      // When data is requested, also request the Stat. A null Stat is the only way to distinguish an unreadable child from a child with
      // empty data.
      ...(withData && { withData }),
      ...((withData || withStat === true) && { withStat: true }),
    };
    const callOptions = isFirst && watch !== undefined ? { ...otherOptions, watch } : otherOptions;
    const { result, zxid } = await sender.call<'getChildren', Page<'getChildren'>>(operation, path, callOptions, page, 'generator');
    pageToken = keptToken(result.nextPageToken);
    isFirst = false;
    yield childrenPageOf(path, result, zxid, withData);
  } while (pageToken !== undefined);
}

/** `firstSender` sends the request for the first page, the only one that can precede the caller's next write. */
export async function* subtreePages(
  sender: RequestSender,
  path: string,
  options: SubtreeOptions,
  firstSender = sender,
): AsyncGenerator<Subtree, void, undefined> {
  checkOptions(options, subtreeTypes);
  const ephemeralOnly = options.ephemeralOnly === true;
  const withoutData = !(options.withData ?? true);
  let pageToken: Uint8Array | undefined;
  do {
    const operation: OperationOf<'getSubtree'> = {
      type: 'getSubtree',
      path,
      pageSize: numberOf(options.pageSize ?? 0),
      maxDepth: numberOf(options.maxDepth ?? 0),
      withoutData,
      ...(ephemeralOnly && { ephemeralOnly }),
      ...(pageToken !== undefined && { pageToken }),
    };
    const { result, zxid } = await (pageToken === undefined ? firstSender : sender).call<'getSubtree', Page<'getSubtree'>>(
      operation,
      path,
      options,
      page,
      'generator',
    );
    pageToken = keptToken(result.nextPageToken);
    const nodes: SubtreeZnode[] = [];
    const unreadable: string[] = [];
    for (const { path: each, data, stat, noData } of result.nodes) {
      if (stat === null) unreadable.push(each);
      else nodes.push(withAccessors({ path: each, data, stat, ...(noData === true && { noData }) }, each, !withoutData));
    }
    yield { nodes, unreadable, cursor: new Uint8Array(result.cursor), zxid };
  } while (pageToken !== undefined);
}

export async function wholeSubtree(pages: AsyncIterable<Subtree>): Promise<Subtree> {
  const all: Subtree[] = [];
  for await (const each of pages) all.push(each);
  return {
    nodes: all.flatMap(({ nodes }) => nodes),
    unreadable: all.flatMap(({ unreadable }) => unreadable),
    cursor: all[0]?.cursor ?? new Uint8Array(0),
    zxid: all.at(-1)?.zxid ?? 0,
  };
}
