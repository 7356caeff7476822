import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { isatty } from 'node:tty';

/**
 * Decides whether SIGHUP ends this process. `nohup` starts a program with SIGHUP ignored, but Node.js resets that before any script runs,
 * so it must be inferred.
 */

const SIGHUP_BIT = 1n;

/** True if the shell has run `nohup` (bash and zsh put the command into `_`), or if the parent ignores SIGHUP, as a script under `nohup` does. */
export const isUnderNohup = basename(process.env['_'] ?? '') === 'nohup' || parentIgnoresHangup();

/** The logout's SIGHUP arrives as the terminal disappears. A later one was sent on purpose. */
const LOGOUT_MS_MAX = 2_000;
const POLL_MS = 1_000;

const isRedirected = ![0, 1, 2].some((descriptor) => isatty(descriptor));

/** Without a terminal, `nohup` may leave no trace at all. No logout can happen either, so SIGHUP never means that this process must end. */
export const hasNoTerminal = isRedirected && !hasControllingTerminal();

/** Other shells leave only one trace: `nohup` redirects every standard stream that is a terminal. */
const mayBeUnderNohup = !isUnderNohup && isRedirected && !hasNoTerminal && !/^(bash|zsh)$/m.test(readOrEmpty(`/proc/${process.ppid}/comm`));

let logoutMs = Infinity;
if (mayBeUnderNohup) setInterval(noteLogout, POLL_MS).unref();

/** Returns true if a SIGHUP that arrives now must not end this process. */
export function survivesHangup(): boolean {
  if (!mayBeUnderNohup) return isUnderNohup || hasNoTerminal;
  noteLogout();
  return logoutMs !== Infinity && performance.now() - logoutMs < LOGOUT_MS_MAX;
}

function noteLogout(): void {
  if (logoutMs === Infinity && !hasControllingTerminal()) logoutMs = performance.now();
}

function parentIgnoresHangup(): boolean {
  const [, mask = '0'] = /^SigIgn:\s*([0-9a-f]+)$/m.exec(readOrEmpty(`/proc/${process.ppid}/status`)) ?? [];
  return (BigInt(`0x${mask}`) & SIGHUP_BIT) !== 0n;
}

/** See `tty_nr` in proc_pid_stat(5). Returns false on a system without /proc. */
function hasControllingTerminal(): boolean {
  const stat = readOrEmpty('/proc/self/stat');
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[4] ?? 0) !== 0;
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
