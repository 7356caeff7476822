import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';

/** Builds the Go module in a directory below test/bench. Returns the program's path, or the reason why it could not be built. */
export function buildGoProgram(directory: string, checkout = repositoryRoot): { readonly program: string } | { readonly missing: string } {
  if (spawnSync('go', ['version']).status !== 0) return { missing: 'go was not found in PATH (install Go 1.27 or later)' };
  const program = resolve(checkout, '.grove', 'bench', basename(directory));
  mkdirSync(dirname(program), { recursive: true });
  const cwd = resolve(checkout, 'test', 'bench', directory);
  const { status, stderr } = spawnSync('go', ['build', '-buildvcs=false', '-o', program, '.'], { cwd, encoding: 'utf8' });
  return status === 0 ? { program } : { missing: `go build failed: ${stderr.trim().split('\n').slice(-2).join(' ')}` };
}
