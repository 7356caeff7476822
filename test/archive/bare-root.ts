import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

export type Architecture = 'x64' | 'arm64';

/** The library directory of Debian's arm64 cross-compilation packages. */
const ARM64_LIBRARIES = '/usr/aarch64-linux-gnu/lib';
const NAMESPACES = ['--user', '--map-root-user', '--mount'];

function findProgram(name: string): string {
  return spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim();
}

/** Returns true if this machine can run programs for the architecture in a `BareRoot`. */
export function canRun(architecture: Architecture): boolean {
  if (architecture === process.arch) return spawnSync('unshare', [...NAMESPACES, 'true']).status === 0;
  return (
    architecture === 'arm64' &&
    findProgram('qemu-aarch64-static') !== '' &&
    existsSync(join(ARM64_LIBRARIES, 'libstdc++.so.6')) &&
    spawnSync('unshare', [...NAMESPACES, 'mount', '-t', 'binfmt_misc', 'none', '/tmp']).status === 0
  );
}

/**
 * A root file system with only `sh`, `readlink`, the libraries that Node.js needs, and an archive. The archive is unpacked into a read-only
 * directory with a space in its name, and /usr/bin has symbolic links to its commands.
 */
export class BareRoot {
  private readonly qemu: string;

  constructor(
    private readonly directory: string,
    archive: string,
    architecture: Architecture,
  ) {
    const installed = '/opt/with space';
    for (const path of ['dev', 'proc', 'tmp', 'binfmt', 'usr/bin', installed]) mkdirSync(join(directory, path), { recursive: true });
    execFileSync('tar', ['-xzf', archive, '--strip-components=1', '-C', join(directory, installed)]);
    for (const command of ['grove', 'grove-replica']) symlinkSync(`../..${installed}/bin/${command}`, join(directory, 'usr/bin', command));
    for (const name of ['sh', 'readlink']) {
      this.copy(findProgram(name), `/bin/${name}`);
      this.copyLibrariesOf(findProgram(name));
    }
    this.qemu = architecture === process.arch ? '' : findProgram('qemu-aarch64-static');
    if (this.qemu === '') this.copyLibrariesOf(join(directory, installed, 'libexec', 'node'));
    else for (const name of readdirSync(ARM64_LIBRARIES)) this.copy(join(ARM64_LIBRARIES, name), `/lib/${name}`);
  }

  /** Returns the program and arguments that run `command` inside the root file system, with an empty environment. */
  commandLine(...command: readonly string[]): [string, string[]] {
    return ['unshare', [...NAMESPACES, join(repositoryRoot, 'test', 'archive', 'enter-root.sh'), this.directory, this.qemu, ...command]];
  }

  private copyLibrariesOf(program: string): void {
    for (const library of execFileSync('ldd', [program], { encoding: 'utf8' }).match(/\/\S+(?= \(0x)/g) ?? []) {
      // Without ld.so.cache, the loader searches only the standard directories.
      this.copy(library, /^(\/usr)?\/lib/.test(library) ? library : `/lib/${basename(library)}`);
    }
  }

  private copy(from: string, to: string): void {
    // Node.js 26.14 mistakes a symbolic link for a directory if its copy already exists.
    cpSync(realpathSync(from), join(this.directory, to), { dereference: true, recursive: true });
  }
}
