import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';

const SOURCE = join(repositoryRoot, 'test', 'bench', 'load', 'unary-generator');
const PROGRAM = join(repositoryRoot, '.grove', 'bench', 'unary-generator');

/**
 * Builds the Go load generator. If the build fails, logs the reason and returns null, and the caller uses the Node load generator instead.
 */
export function buildUnaryGenerator(log: (line: string) => void): string | null {
  if (spawnSync('go', ['version']).status !== 0)
    return leftOut(log, 'go was not found in PATH (install it with apt-get install golang-go)');
  log('unary generator: building with go build (the first build takes about a minute)');
  mkdirSync(join(PROGRAM, '..'), { recursive: true });
  const { status, stderr } = spawnSync('go', ['build', '-buildvcs=false', '-o', PROGRAM, '.'], { cwd: SOURCE, encoding: 'utf8' });
  return status === 0 ? PROGRAM : leftOut(log, `go build failed: ${stderr.trim().split('\n').slice(-2).join(' ')}`);
}

function leftOut(log: (line: string) => void, why: string): null {
  log(`unary generator: ${why}; using the Node generator, which may be the bottleneck`);
  return null;
}
