/** Returns the last path segment, or `/` for the root. */
export function nameOf(path: string): string {
  return path === '/' ? path : path.slice(path.lastIndexOf('/') + 1);
}

export function childOf(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

/** Returns the ancestors of a path, root first: `/`, `/a` and `/a/b` for `/a/b/c`. */
export function ancestorsOf(path: string): readonly string[] {
  if (path === '/') return [];
  const parts = path.split('/').slice(1, -1);
  return ['/', ...parts.map((_, index) => `/${parts.slice(0, index + 1).join('/')}`)];
}

/** Returns true for the subtree that Grove itself manages. */
export function isReserved(path: string): boolean {
  return /^\/zookeeper(\/|$)/.test(path);
}
