import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { promisify } from 'node:util';
import { CliError } from '../errors/cli-error';

/** Asks git which files of a scanned directory it ignores. All paths are absolute, and have no symbolic links. */
export class GitIgnored {
  private readonly paths = new Set<string>();
  /** The directories that were entered because of a link. */
  private readonly entered = new Set<string>();
  /** The entered directories that git ignores as a whole. */
  private readonly ignoredDirectories = new Set<string>();
  /** Why git could not answer, by directory. That is an error only where a `.gitignore` file applies. */
  private readonly failures = new Map<string, string>();

  has(path: string): boolean {
    return this.paths.has(path);
  }

  /** Tests the target of a symbolic link, which can be in any checkout. For a directory, this also reads the rules for its entries. */
  async hasTarget(target: string, root: string): Promise<boolean> {
    const parent = dirname(target);
    let common = root;
    while (relative(common, parent).split(sep)[0] === '..') common = dirname(common);
    // The root was named on purpose, and that covers the ignored directory that contains it.
    if (this.ignoredDirectories.has(root) && (await this.isIgnoredDirectory(common))) return false;
    return (await this.isIgnoredDirectory(parent)) || this.has(target);
  }

  private async isIgnoredDirectory(directory: string): Promise<boolean> {
    if (!this.entered.has(directory)) await this.enter(directory, true);
    this.entered.add(directory);
    return this.ignoredDirectories.has(directory);
  }

  /** Must be called for each directory before its entries are tested. A submodule has its own rules. */
  async enter(directory: string, isRoot: boolean): Promise<void> {
    const ancestors = [directory];
    for (let path = directory; isRoot && dirname(path) !== path; path = dirname(path)) ancestors.push(dirname(path));
    const top = ancestors.findIndex((path) => existsSync(join(path, '.git')));
    const failure = top < 0 ? this.failures.get(dirname(directory)) : await this.ask(directory);
    if (failure === undefined) return;
    this.failures.set(directory, failure);
    if (!ancestors.slice(0, Math.max(top, 0) + 1).some((path) => existsSync(join(path, '.gitignore')))) return;
    throw new CliError(
      `git cannot tell which files of ${directory} it ignores (${failure}). Nothing was imported; make \`git status\` work there, or import a copy from \`git archive\``,
    );
  }

  /** Returns the reason if git fails. */
  private async ask(directory: string): Promise<string | undefined> {
    // In a hook, these variables describe another directory.
    const env = { ...process.env, GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
    const git = async (...args: readonly string[]): Promise<string> =>
      (await promisify(execFile)('git', ['-c', 'core.fsmonitor=false', ...args], { cwd: directory, env, maxBuffer: Infinity })).stdout;
    try {
      // A directory that is ignored as a whole, such as a build's output, was named on purpose.
      const isIgnored = (await git('rev-parse', '--show-prefix')).trim() !== '' && (await git('check-ignore', '.').catch(() => '')) !== '';
      if (isIgnored) this.ignoredDirectories.add(directory);
      const listing = isIgnored ? '' : await git('ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory');
      for (const name of listing.split('\0')) if (name !== '') this.paths.add(resolve(directory, name));
      return undefined;
    } catch (error) {
      const { stderr, message } = error as Error & { readonly stderr?: string };
      return (stderr === undefined || stderr === '' ? message : stderr).split('\n')[0] ?? '';
    }
  }
}
