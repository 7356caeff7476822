import { parentOf } from '@grove/wire/client/znode-path';
import { CallError } from '../calls';
import { callInOrder } from './in-order';
import { compareNames } from './natural-order';
import { childOf } from './paths';

const pageSize = 2_000;
const namesPageSize = 10_000;
/** Number of parent znodes whose children are listed in parallel. */
const parentsAtOnce = 4;
/**
 * If a znode has at least this many children, the search first checks whether all of the children are leaves. Leaves can be listed without
 * their stats, which is about ten times faster.
 */
const longList = 500;

/** The results of one search step. */
export interface SearchStep {
  readonly paths: readonly string[];
  /** Number of znodes scanned in this step. */
  readonly scanned: number;
}

/** A znode whose children have not been scanned yet, and the number of those children. */
interface Parent {
  readonly path: string;
  readonly children: number;
}

/**
 * Searches the tree breadth-first for znodes whose name contains the text, ignoring case. Text that starts with `/` is treated as a path
 * prefix, and only the subtrees that match the prefix are scanned. The search advances only while the caller iterates.
 */
export async function* findZnodes(text: string, signal: AbortSignal): AsyncGenerator<SearchStep> {
  const isPath = text.startsWith('/');
  const query = isPath ? text : text.toLowerCase();
  const matches = (path: string, name: string): boolean => (isPath ? path.startsWith(query) : name.toLowerCase().includes(query));
  let parents: Parent[] = [{ path: isPath ? parentOf(text) : '/', children: Infinity }];
  while (parents.length > 0) {
    const next: Parent[] = [];
    for (let at = 0; at < parents.length; at += parentsAtOnce) {
      for await (const page of pagesOf(parents.slice(at, at + parentsAtOnce), signal)) {
        const paths: string[] = [];
        for (const { path, name, children } of page) {
          const isFound = matches(path, name);
          if (isFound) paths.push(path);
          if (children > 0 && (!isPath || isFound)) next.push({ path, children });
        }
        yield { paths: paths.sort(compareNames), scanned: page.length };
      }
    }
    parents = next;
  }
}

interface FoundChild extends Parent {
  readonly name: string;
}

/** Reads the children of several znodes in parallel. */
async function* pagesOf(parents: readonly Parent[], signal: AbortSignal): AsyncGenerator<readonly FoundChild[]> {
  let open = await Promise.all(
    parents.map(async ({ path, children }) => ({
      path,
      request: (await isFlat(path, children, signal)) ? { path, pageSize: namesPageSize } : { path, pageSize, withStat: true },
      pageToken: '',
    })),
  );
  while (open.length > 0) {
    const responses = await Promise.all(
      open.map(async (each) => {
        const page = await nullIfUnreadable(callInOrder('GetChildren', { ...each.request, pageToken: each.pageToken }, signal));
        return { ...each, page, pageToken: page?.nextPageToken ?? '' };
      }),
    );
    for (const { path, page } of responses) {
      const children = [
        ...(page?.children ?? []).map((name) => ({ name, children: 0 })),
        ...(page?.entries ?? []).map(({ name, stat }) => ({ name, children: stat?.numChildren ?? 0 })),
      ];
      yield children.map((child) => ({ ...child, path: childOf(path, child.name) }));
    }
    open = responses.filter(({ pageToken }) => pageToken !== '');
  }
}

/** Returns true if a znode has many children and all of them are leaves. */
async function isFlat(path: string, children: number, signal: AbortSignal): Promise<boolean> {
  if (children < longList) return false;
  const [all, own] = await Promise.all([
    nullIfUnreadable(callInOrder('GetAllChildrenNumber', { path }, signal)),
    nullIfUnreadable(callInOrder('Exists', { path }, signal)),
  ]);
  return all !== null && Number(all.count) === own?.stat?.numChildren;
}

/** Returns null if the znode no longer exists or the caller may not read it, so that the search skips it. */
async function nullIfUnreadable<T>(response: Promise<T>): Promise<T | null> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof CallError && (error.reason === 'NONODE' || error.reason === 'NOAUTH')) return null;
    throw error;
  }
}
