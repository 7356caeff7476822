import { fstatSync, writeFileSync } from 'node:fs';

/** Writes to this process's standard output and standard error. An error on standard output ends the process with exit code 1. */

/**
 * Describes what is lost if the reader closes the stdout pipe, for use in the error message. Null if a closed pipe is harmless, as when a
 * listing is piped to `head`.
 */
let closedPipeLoss: string | null = null;
let hangsUp = false;
let lastWrite: Promise<void> = Promise.resolve();
let lastNote: Promise<void> = Promise.resolve();
let isFile: boolean | undefined;

/** Treats a closed stdout pipe as an error from now on. `loss` describes the consequence and is appended to the error message. */
export function failOnClosedPipe(loss: string): void {
  closedPipeLoss = loss;
}

/** Treats a closed stdout pipe like a closed terminal (SIGHUP) from now on, instead of exiting at once. */
export function hangUpOnClosedPipe(): void {
  hangsUp = true;
}

export function onOutputError(error: NodeJS.ErrnoException): void {
  if (hangsUp && error.code === 'EPIPE') {
    process.emit('SIGHUP', 'SIGHUP');
    return;
  }
  if (error.code === 'EPIPE' && closedPipeLoss === null) process.exit();
  process.stderr.write(`grove: cannot write to standard output: ${error.message}${closedPipeLoss === null ? '' : `; ${closedPipeLoss}`}\n`);
  process.exit(1);
}

export function writeOutput(data: string | Uint8Array): void {
  if (data.length === 0) return;
  isFile ??= fstatSync(1).isFile();
  if (!isFile) {
    lastWrite = new Promise((resolve) =>
      process.stdout.write(data, (error) => {
        if (error) onOutputError(error);
        resolve();
      }),
    );
    return;
  }
  try {
    // Write to the file descriptor directly. If the disk is full, a write to a file can be partial, and process.stdout would ignore that
    // instead of reporting an error.
    writeFileSync(1, data);
  } catch (error) {
    onOutputError(error as NodeJS.ErrnoException);
  }
}

export function writeNote(text: string): void {
  lastNote = new Promise((resolve) => process.stderr.write(text, () => resolve()));
}

/** Resolves after the operating system has accepted all output and all notes written so far. */
export async function outputFlushed(): Promise<void> {
  await lastWrite;
  await lastNote;
}

/** How long an interrupted command waits for the reader of its output. */
const INTERRUPTED_FLUSH_MS = 1_000;

/** Returns a function like `outputFlushed`, which resolves with false if the output is still unread shortly after `interrupted`. */
export function flushUnlessStalled(interrupted: Promise<void>): () => Promise<boolean> {
  let isInterrupted = false;
  let startTimer = (): void => undefined;
  void interrupted.then(() => {
    isInterrupted = true;
    startTimer();
  });
  return () =>
    new Promise((resolve) => {
      startTimer = () => void setTimeout(() => resolve(false), INTERRUPTED_FLUSH_MS).unref();
      if (isInterrupted) startTimer();
      void outputFlushed().then(() => resolve(true));
    });
}
