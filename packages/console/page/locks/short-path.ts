/** Strips the UUID prefix from a lock node path such as `/locks/a/_c_<uuid>-lock-0000000001`. */
export function shortPath(path: string): string {
  return path.replace(/\/_c_[0-9a-f-]{36}-([^/]+)$/, '/$1');
}
