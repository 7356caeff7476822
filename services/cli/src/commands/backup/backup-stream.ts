import { constants, open, type BigIntStats } from 'node:fs';
import { open as openFile, stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';
import { CliError, formatError, usageError } from '../../errors/cli-error';
import type { Terminal } from '../../output/terminal';

/** A backup destination that cannot be rewound: standard output, a FIFO or a character device. */
export interface BackupStream {
  readonly isStandardOutput?: boolean;
  write(piece: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

const STANDARD_OUTPUT_NAMES = ['-', '/dev/stdout', '/dev/fd/1', '/proc/self/fd/1'];
const READER_POLL_MS = 50;

/** Opens `file` as a stream that a backup can be written to. Returns null if `file` is a regular file or does not exist. */
export async function openBackupStream(terminal: Terminal, file: string, signal: AbortSignal): Promise<BackupStream | null> {
  const outputs = terminal.outputFiles?.();
  const isNamedOutput = STANDARD_OUTPUT_NAMES.includes(file);
  const found = isNamedOutput ? outputs?.out : await stat(file, { bigint: true }).catch(() => undefined);
  if (isSameFile(found, outputs?.err))
    throw usageError(`${file} also receives standard error, whose messages would corrupt the backup; redirect standard error elsewhere`);
  if (isNamedOutput || isSameFile(found, outputs?.out)) return openStandardOutput(terminal, found);
  // A file without a name, as /dev/fd/N can be, cannot be replaced by a rename.
  if (found === undefined || (found.isFile() && found.nlink > 0n)) return null;
  if (found.isDirectory()) throw usageError(`${file} is a directory; to save into it, use grove backup save --dir ${file}`);
  if (found.isFIFO()) return openFifo(terminal, file, signal);
  if (found.isBlockDevice() || found.isSocket())
    throw usageError(`${file} is a block device or a socket; specify a file, a FIFO, or - for standard output`);
  const handle = await openFile(file, constants.O_WRONLY | constants.O_NOCTTY | constants.O_TRUNC);
  if (!isatty(handle.fd)) return { write: (piece) => handle.writeFile(piece), close: () => handle.close() };
  await handle.close();
  throw usageError(`${file} is a terminal; specify a file, because a backup is binary and contains secrets`);
}

/** Prints a command's result, on standard error if standard output carries the backup. */
export function printSummary(terminal: Terminal, stream: BackupStream | null, text: string): void {
  if (stream?.isStandardOutput === true) for (const line of text.trimEnd().split('\n')) terminal.note(line);
  else terminal.out(text);
}

export function incompleteBackup(file: string, cause: unknown): CliError {
  return new CliError(`the backup written to ${file} is incomplete: ${formatError(cause)}. Discard it and run the command again`);
}

/** Compares by identity, because links and /proc give one file many names. Sharing a device, such as /dev/null, is harmless. */
function isSameFile(one: BigIntStats | undefined, other: BigIntStats | undefined): boolean {
  return one !== undefined && !one.isCharacterDevice() && one.ino !== 0n && one.ino === other?.ino && one.dev === other.dev;
}

function openStandardOutput(terminal: Terminal, output: BigIntStats | undefined): BackupStream {
  if (terminal.isInteractive)
    throw usageError(
      'cannot write a backup to a terminal because a backup is binary and contains secrets; redirect standard output or specify a file',
    );
  if (output?.isFile() === true && output.size > 0n)
    throw usageError('standard output is a file that is not empty, and a backup cannot be appended; redirect with > to a file of its own');
  return {
    isStandardOutput: true,
    write: terminal.outRequired ?? ((piece) => Promise.resolve(terminal.out(piece))),
    close: () => Promise.resolve(),
  };
}

/**
 * Opens a FIFO for writing. It uses non-blocking I/O, because a thread that is blocked on a FIFO would keep the process from exiting on
 * Ctrl-C.
 */
async function openFifo(terminal: Terminal, file: string, signal: AbortSignal): Promise<BackupStream> {
  for (;;) {
    signal.throwIfAborted();
    const fd = await promisify(open)(file, constants.O_WRONLY | constants.O_NONBLOCK).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === 'ENXIO') return null;
      throw error;
    });
    if (fd !== null) return streamOfPipe(fd);
    terminal.progress(`waiting for a reader of ${file} …`);
    await sleep(READER_POLL_MS);
  }
}

function streamOfPipe(fd: number): BackupStream {
  const pipe = new Socket({ fd, readable: false, writable: true });
  // Ignore the 'error' event, because the callback of the failed write receives the same error.
  pipe.on('error', () => undefined);
  return {
    write: (piece) => new Promise((resolve, reject) => pipe.write(piece, (error) => (error ? reject(error) : resolve()))),
    close: () => Promise.resolve(void pipe.destroy()),
  };
}
