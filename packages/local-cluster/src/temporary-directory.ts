import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Writable } from 'node:stream';

/** A pipe that keeps the temporary directory from being deleted while any process has the pipe open. */
export type Lifeline = Writable & { unref(): void };

/**
 * Shell script that waits for EOF on stdin and then deletes the directory. A shell is used because it starts quickly and needs little
 * memory.
 */
const script = 'read -r nothing; exec rm -rf -- "$0"';

/**
 * A temporary directory that is deleted once this process, and every other process that has the `lifeline` pipe open, has exited. A small
 * helper process deletes the directory, because a process that is killed cannot clean up after itself.
 */
export class TemporaryDirectory {
  readonly path = mkdtempSync(join(tmpdir(), 'grove-'));
  /**
   * The pipe to the helper process that deletes the directory. Null if no shell is available to run the helper, in which case only `remove`
   * deletes the directory.
   */
  readonly lifeline: Lifeline | null;
  private readonly cleaner: ChildProcess;

  constructor() {
    // Start the cleanup process in a separate process group, so that Ctrl-C does not kill it.
    this.cleaner = spawn('sh', ['-c', script, this.path], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
    this.cleaner.on('error', () => undefined);
    this.lifeline = this.cleaner.pid === undefined ? null : (this.cleaner.stdin as Lifeline);
    this.cleaner.unref();
    this.lifeline?.unref();
  }

  /** Deletes the directory. All processes that write to it must have exited. */
  async remove(): Promise<void> {
    await rm(this.path, { recursive: true, force: true, maxRetries: 10 });
    this.lifeline?.end();
  }
}
