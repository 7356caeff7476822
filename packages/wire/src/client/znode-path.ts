/** Relations between absolute znode paths. This file has no imports, so that browser code can use it without bundling the codecs. */

const SLASH = 0x2f;

/** Returns the parent of a path: `/a` for `/a/b`, and `/` for `/a`. The root is its own parent. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Returns true if `path` is `root` or one of its descendants. */
export function isWithin(path: string, root: string): boolean {
  return root === '/' || path === root || (path.length > root.length && path.charCodeAt(root.length) === SLASH && path.startsWith(root));
}
