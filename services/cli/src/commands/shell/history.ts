import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';

export const HISTORY_MAX = 1_000;

/**
 * The shell's history file. Only the file's owner can read it, because command lines can contain data and passwords. Lines that start with
 * a space are not saved. I/O errors are ignored.
 */
export class History {
  constructor(private readonly file: string) {}

  /** Returns the lines, newest first. */
  read(): string[] {
    try {
      const lines = readFileSync(this.file, 'utf8')
        .split('\n')
        .filter((line) => line !== '');
      if (lines.length > 2 * HISTORY_MAX) writeFileSync(this.file, `${lines.slice(-HISTORY_MAX).join('\n')}\n`, { mode: 0o600 });
      return lines.slice(-HISTORY_MAX).reverse();
    } catch {
      return [];
    }
  }

  add(line: string): void {
    if (/^\s/.test(line)) return;
    try {
      appendFileSync(this.file, `${line}\n`, { mode: 0o600 });
    } catch {
      // Ignore I/O errors, because the shell also works without saved history.
    }
  }
}
