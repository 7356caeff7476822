import type { RestoreStep } from '@grove/wire';

/** Collects the steps that make a restore incomplete. */
export class UnrestoredSteps {
  private count = 0;
  private first = '';

  add(steps: Iterable<RestoreStep>): void {
    for (const { path, action, reason } of steps) {
      if (action !== 'keepChanged' && action !== 'conflict' && action !== 'failed') continue;
      if (this.count++ === 0) this.first = `${path} (${action === 'keepChanged' ? `changed since the moment: ${reason}` : reason})`;
    }
  }

  /** The message of the INCOMPLETE error, or null if the restore is complete. */
  get message(): string | null {
    if (this.count === 0) return null;
    const subject = this.count === 1 ? `${this.first} was` : `${this.first} and ${this.count - 1} more were`;
    return `${subject} not restored, but the other writes remain; correct that and repeat the restore, or allow a partial restore`;
  }
}
