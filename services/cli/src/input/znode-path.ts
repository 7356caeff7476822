import { usageError } from '../errors/cli-error';

/** Checks that a znode path starts with a slash and has no trailing slash. The server performs all other validation of the path. */
export function checkPath(path: string): string {
  if (!path.startsWith('/'))
    throw usageError(`invalid path "${path}": a path must start with /; use an absolute path, and check the order of the arguments`);
  if (path.length > 1 && path.endsWith('/'))
    throw usageError(`invalid path "${path}": a path must not end with /; remove the trailing slash`);
  return path;
}
