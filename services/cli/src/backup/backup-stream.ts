import { constants, open } from 'node:fs';
import { open as openFile, stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';
import { usageError } from '../errors/cli-error';
import type { Terminal } from '../output/terminal';

/** A backup destination that cannot be rewound: standard output, a FIFO or a character device. */
export interface BackupStream {
  write(piece: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

const STANDARD_OUTPUT_NAMES = ['-', '/dev/stdout', '/dev/fd/1', '/proc/self/fd/1'];
const READER_POLL_MS = 50;

export function isStandardOutput(file: string): boolean {
  return STANDARD_OUTPUT_NAMES.includes(file);
}

/** Opens `file` as a stream that a backup can be written to. Returns null if `file` is a regular file or does not exist. */
export async function openBackupStream(terminal: Terminal, file: string, signal: AbortSignal): Promise<BackupStream | null> {
  if (isStandardOutput(file)) {
    if (terminal.isInteractive)
      throw usageError(
        'cannot write a backup to a terminal because a backup is binary and contains secrets; redirect standard output or specify a file',
      );
    return {
      write: terminal.outRequired ?? ((piece) => Promise.resolve(terminal.out(piece))),
      close: () => Promise.resolve(),
    };
  }
  const found = await stat(file).catch(() => null);
  if (found === null || found.isFile()) return null;
  if (found.isDirectory()) throw usageError(`${file} is a directory; to save into it, use grove snapshot save --dir ${file}`);
  if (found.isFIFO()) return openFifo(terminal, file, signal);
  if (!found.isCharacterDevice())
    throw usageError(`${file} is a block device or a socket; specify a file, a FIFO, or - for standard output`);
  const handle = await openFile(file, constants.O_WRONLY | constants.O_NOCTTY);
  if (!isatty(handle.fd)) return { write: (piece) => handle.writeFile(piece), close: () => handle.close() };
  await handle.close();
  throw usageError(`${file} is a terminal; specify a file, because a backup is binary and contains secrets`);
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
