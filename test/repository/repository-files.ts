import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/** Returns the files that git does not ignore, relative to the repository. Returns none without git, or outside a clone. */
export function repositoryFiles(): readonly string[] {
  const { status, stdout } = spawnSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
    cwd: repositoryRoot,
    encoding: 'utf8',
  });
  return status === 0 ? stdout.split('\n').filter((file) => file !== '' && existsSync(join(repositoryRoot, file))) : [];
}
