import { posix } from 'node:path';
import type { Command } from 'commander';
import { usageError } from '../../errors/cli-error';
import { fullName } from '../../errors/usage-hints';
import type { Completer } from './completer';

/** Names of the command arguments, as shown in the help, that are znode paths. */
export const ZNODE_ARGUMENTS: ReadonlySet<string> = new Set(['path', 'target', 'source', 'destination']);

/** Commands whose path defaults to the working directory. */
const DEFAULT_TO_DIRECTORY: ReadonlySet<string> = new Set(['ls', 'tree', 'ephemerals']);

/** Commands that delete the znodes in their first argument. */
const DELETING: ReadonlySet<string> = new Set(['rm', 'delete', 'deleteall', 'mv']);

/** Rejects a path whose last component is `.` or `..`, as POSIX does. */
function checkNamesZnode(path: string): void {
  if (/(^|\/)\.\.?\/*$/.test(path))
    throw usageError(`refusing to delete or move "${path}", because it ends with . or ..; specify the znode by its name`);
}

/** The znode against which the shell resolves relative paths. */
export class WorkingDirectory {
  current = '/';
  previous: string | null = null;

  change(path: string): void {
    this.previous = this.current;
    this.current = path;
  }

  /** Returns an absolute path. An empty path stays empty, and so invalid, because `rm -r ''` must not delete the working directory. */
  resolve(path: string): string {
    return path === '' ? path : posix.resolve(this.current, path);
  }

  /** Makes the znode arguments of a parsed command absolute. */
  resolveArguments(command: Command): void {
    const { sequential, from } = command.opts<{ readonly sequential?: boolean; readonly from?: string }>();
    const values = command.processedArgs as (string | string[] | undefined)[];
    if (DELETING.has(fullName(command).slice('grove '.length))) for (const path of [values[0] ?? []].flat()) checkNamesZnode(path);
    for (const [index, argument] of command.registeredArguments.entries()) {
      // With --from, the first argument of `import` is a znode instead of a local directory.
      if (!ZNODE_ARGUMENTS.has(argument.name()) && from === undefined) continue;
      // A trailing slash means "a child of this znode" in the destination of a copy and in the prefix of a sequential znode.
      const keepsSlash = argument.name() === 'destination' || sequential === true;
      const resolve = (path: string): string =>
        keepsSlash && /(\/|(^|\/)\.\.?)$/.test(path) ? posix.join(this.resolve(path), '/') : this.resolve(path);
      const value = values[index] ?? (DEFAULT_TO_DIRECTORY.has(command.name()) ? '.' : undefined);
      if (value !== undefined) values[index] = typeof value === 'string' ? resolve(value) : value.map(resolve);
    }
  }

  /** Extends a completer of absolute paths to relative paths. */
  completer(absolute: Completer): Completer {
    return async (beginning) => {
      const typed = beginning.slice(0, beginning.lastIndexOf('/') + 1);
      const name = beginning.slice(typed.length);
      if (name === '..') return [`${beginning}/`];
      const parent = posix.join(this.resolve(typed || '.'), '/');
      return (await absolute(parent + name)).map((path) => typed + path.slice(parent.length));
    };
  }
}
