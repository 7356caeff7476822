import type { Terminal } from './terminal';

const EVERY_MS = 200;
/** The progress line shows a rate only after this much time has passed, because an earlier estimate would not be meaningful. */
const RATE_AFTER_MS = 1_000;

export interface ProgressOptions {
  /** The total amount of work. Omit it if the total is not known. */
  readonly total?: number;
  /** Formats an amount. Defaults to an integer with thousands separators. */
  readonly amount?: (value: number) => string;
}

type Amounts = Pick<Progress, 'done' | 'total' | 'amount'>;

/** A progress line that updates in place at a terminal. It shows the amount done, the rate and, if the total is known, the time left. */
export class Progress {
  done = 0;
  /** The total amount of work, or undefined if the total is not known. */
  total: number | undefined;
  readonly amount: (value: number) => string;
  private readonly startMs = performance.now();
  private reportedAtMs = this.startMs;

  /** `label` is the text that precedes the amounts in the progress line, such as `imported`. */
  constructor(
    private readonly terminal: Pick<Terminal, 'progress'>,
    private readonly label: string,
    { total, amount = grouped }: ProgressOptions = {},
  ) {
    this.total = total;
    this.amount = amount;
  }

  advance(by = 1): void {
    this.reach(this.done + by);
  }

  reach(done: number): void {
    this.done = done;
    const nowMs = performance.now();
    if (nowMs - this.reportedAtMs < EVERY_MS) return;
    this.reportedAtMs = nowMs;
    this.terminal.progress(`${this.label} ${progressText(this, nowMs - this.startMs)}`);
  }

  end(): void {
    this.terminal.progress('');
  }
}

function progressText({ done, total, amount }: Amounts, elapsedMs: number): string {
  const parts = [total === undefined ? amount(done) : `${amount(done)} of ${amount(total)}`];
  const perSecond = (done * 1_000) / elapsedMs;
  if (elapsedMs >= RATE_AFTER_MS && done > 0) {
    parts.push(`${amount(Math.round(perSecond))}/s`);
    if (total !== undefined && total > done) parts.push(`${timeLeft((total - done) / perSecond)} left`);
  }
  return parts.join(', ');
}

function grouped(value: number): string {
  return value.toLocaleString('en-US');
}

function timeLeft(seconds: number): string {
  if (seconds < 90) return `${Math.ceil(seconds)} s`;
  return seconds < 5_400 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3_600).toFixed(1)} h`;
}
