import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { processUsage } from '../cluster/server-process';

const USAGE_EVERY_MS = 50;
export const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

export const PASSWORD = 'super:secret';
export const SUPERUSER = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;

interface Usage {
  readonly cpuMs: number;
  readonly residentBytes: number;
}

/** Runs a CLI command as the superuser, and measures its CPU and memory use. */
export function grove(args: readonly string[], endpoints: readonly string[]): Promise<Usage & { readonly stdout: string }> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, GROVE_ENDPOINTS: endpoints.join(','), GROVE_AUTH: `digest:${PASSWORD}` };
    const child = spawn(process.execPath, [GROVE, ...args], { stdio: ['ignore', 'pipe', 'pipe'], env });
    let output = '';
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (piece: string) => (stdout += piece));
    let usage: Usage = { cpuMs: 0, residentBytes: 0 };
    const timer = setInterval(() => {
      const now = child.pid === undefined ? null : processUsage(child.pid);
      if (now !== null) usage = { cpuMs: now.cpuMs, residentBytes: Math.max(usage.residentBytes, now.residentBytes) };
    }, USAGE_EVERY_MS);
    child.stderr.setEncoding('utf8').on('data', (piece: string) => (output = (output + piece).slice(-2_000)));
    child.once('error', reject);
    child.once('close', (code) => {
      clearInterval(timer);
      if (code === 0) resolve({ ...usage, stdout });
      else reject(new Error(`grove ${args.slice(0, 2).join(' ')} exited with ${code}: ${output}`));
    });
  });
}
