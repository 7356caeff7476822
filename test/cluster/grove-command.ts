import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from './repository';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Runs the `grove` CLI and waits for it to exit. */
export function grove(endpoints: readonly string[], ...args: readonly string[]): Promise<CommandResult> {
  const child = spawn(process.execPath, [GROVE, '--endpoints', endpoints.join(','), ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let out = '';
  let err = '';
  child.stdout.on('data', (data) => (out += String(data)));
  child.stderr.on('data', (data) => (err += String(data)));
  return new Promise((resolve) => child.once('close', (code) => resolve({ code, out, err })));
}
