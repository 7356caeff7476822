import { forbiddenPathCharacter } from '@grove/wire/client/path-characters';

/** Returns the reason why a path other than the root is invalid, or null. */
export function pathProblem(path: string): string | null {
  if (!path.startsWith('/')) return 'it does not start with /';
  if (/\/\.{0,2}(\/|$)/.test(path)) return 'it contains a name that is empty, "." or ".."';
  const character = forbiddenPathCharacter(path);
  return character === null ? null : `it contains the character ${character}, which is not allowed in znode names`;
}

/** Returns true for /zookeeper and its descendants, which hold the cluster's own settings and are never copied or restored. */
export function isReserved(path: string): boolean {
  return path === '/zookeeper' || path.startsWith('/zookeeper/');
}

/** Returns the absolute form of a path below `root`, such as `/a/b`. The empty path is the root itself. */
export function absolutePath(root: string, path: string): string {
  return root === '/' ? path || '/' : root + path;
}

/** The inverse of `absolutePath`. Returns null if the path is outside the root. */
export function relativePath(root: string, absolute: string): string | null {
  if (absolute === root) return '';
  if (root === '/') return absolute;
  return absolute.startsWith(`${root}/`) ? absolute.slice(root.length) : null;
}

/** Groups items by the depth of their paths, shallowest first. Within a group, the items keep their order and are independent. */
export function byDepth<Item extends { readonly path: string }>(items: Iterable<Item>): Item[][] {
  const levels = new Map<number, Item[]>();
  for (const item of items) {
    const depth = item.path === '/' ? 0 : item.path.split('/').length;
    const level = levels.get(depth) ?? [];
    level.push(item);
    levels.set(depth, level);
  }
  return [...levels].sort(([one], [other]) => one - other).map(([, level]) => level);
}

/** Returns true if the znode at a path has had its data and its list of children since the given zxid. */
export function isUnchangedSince(stat: { readonly mzxid: number; readonly pzxid: number }, zxid: number): boolean {
  return stat.mzxid <= zxid && stat.pzxid <= zxid;
}
