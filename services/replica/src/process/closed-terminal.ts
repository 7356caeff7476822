import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/**
 * Lets the process exit normally after its terminal has closed. At exit, Node.js restores the terminal's settings and aborts if that fails,
 * but it skips closed file descriptors.
 */
export function tolerateClosedTerminal(): void {
  const terminals = [0, 1, 2].filter((fd) => isatty(fd));
  process.once('exit', () => {
    for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
  });
}
