import { closeSync, openSync, writeSync } from 'node:fs';
import type { Line } from './checker/history';

/** Records the history. Lines are written synchronously and in order, so the file survives if the run is killed. */
export class Recorder {
  readonly lines: Line[] = [];
  private readonly descriptor: number;
  private isClosed = false;
  private clients = 0;

  constructor(readonly file: string) {
    this.descriptor = openSync(file, 'w');
  }

  add(line: Line): void {
    // Ignore lines that are added after the file was closed, because the file descriptor may already have been reused.
    if (this.isClosed) return;
    this.lines.push(line);
    writeSync(this.descriptor, `${JSON.stringify(line)}\n`);
  }

  /** Allocates the next client number. */
  newClient(): number {
    return ++this.clients;
  }

  note(text: string): void {
    this.add({ type: 'note', text, atMs: performance.now() });
  }

  close(): void {
    this.isClosed = true;
    closeSync(this.descriptor);
  }
}
