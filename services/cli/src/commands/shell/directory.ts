import { ErrorCode, GroveError } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { CliError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json } from '../../output/format';
import type { WorkingDirectory } from './working-directory';

/** Implements `pwd` in `grove shell`. */
export function printDirectory({ terminal, output }: Context, directory: WorkingDirectory): void {
  terminal.out(output === 'json' ? json({ path: directory.current }) : `${directory.current}\n`);
}

/** Implements `cd` in `grove shell`. */
export async function changeDirectory(context: Context, directory: WorkingDirectory, pathArgument = '/'): Promise<void> {
  const path = pathArgument === '-' ? directory.previous : checkPath(directory.resolve(pathArgument));
  if (path === null) throw new CliError('there is no previous directory; use cd PATH');
  if (path !== '/' && (await withClient(context, (client) => client.exists(path))) === null) throw new GroveError(ErrorCode.NONODE, path);
  directory.change(path);
  if (pathArgument === '-') printDirectory(context, directory);
}
