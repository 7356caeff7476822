import type { Terminal } from '../context';

/** Reads the operator's confirmations from standard input. */
export class Confirmation {
  private lines: AsyncIterator<string> | undefined;

  constructor(
    private readonly terminal: Pick<Terminal, 'readLines'>,
    private readonly onOtherLine: (reason: string) => void,
  ) {}

  /** Returns true after the line "switch", and false if the input ends first. */
  async next(): Promise<boolean> {
    this.lines ??= this.terminal.readLines?.()[Symbol.asyncIterator]();
    for (;;) {
      const line = await this.lines?.next();
      if (line === undefined || line.done === true) return false;
      if (line.value.trim() === 'switch') return true;
      this.onOtherLine('only the line "switch" starts the switch');
    }
  }
}
