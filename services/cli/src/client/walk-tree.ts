import { ErrorCode, GroveError, type Stat } from '@grove/typescript';
import type { ZnodeReader } from './znode-reader';

export function joinPath(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

export interface FoundZnode {
  readonly path: string;
  readonly children: readonly string[];
  readonly stat: Stat;
}

/**
 * Number of GetChildren requests in flight: high enough to batch requests efficiently, and low enough to bound the memory used by
 * responses.
 */
const WALKERS = 128;

/**
 * Visits every znode of a subtree, parents before children and otherwise in no particular order. Children are listed together with their
 * stats, so a leaf needs no separate request. Znodes that are deleted during the walk are skipped. Throws NONODE if the root does not
 * exist.
 */
export async function walkTree(reader: ZnodeReader, root: string, visit: (found: FoundZnode) => Promise<void> | void): Promise<void> {
  const waiting: string[] = [root];
  let active = 0;
  await new Promise<void>((resolve, reject) => {
    let isOver = false;
    const fail = (error: unknown): void => {
      isOver = true;
      reject(error instanceof Error ? error : new Error(String(error)));
    };
    const step = async (path: string): Promise<void> => {
      const children = new Map<string, Stat | null>();
      let own: Stat | null = null;
      try {
        for await (const page of reader.getChildrenPages(path, { withStat: true })) {
          own = page.stat;
          for (const { name, stat } of page.children) children.set(name, stat);
        }
      } catch (error) {
        if (path !== root && error instanceof GroveError && error.code === ErrorCode.NONODE) return;
        throw error;
      }
      if (own !== null) await visit({ path, children: [...children.keys()], stat: own });
      for (const [name, stat] of children) {
        const child = joinPath(path, name);
        if (stat?.numChildren === 0) await visit({ path: child, children: [], stat });
        else waiting.push(child);
      }
    };
    const pump = (): void => {
      if (isOver) return;
      if (waiting.length === 0 && active === 0) {
        resolve();
        return;
      }
      while (active < WALKERS) {
        const path = waiting.pop();
        if (path === undefined) break;
        active++;
        step(path).then(() => {
          active--;
          pump();
        }, fail);
      }
    };
    pump();
  });
}
