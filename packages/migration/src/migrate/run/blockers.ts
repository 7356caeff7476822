import { ALLOWABLE_TOPICS } from '../topics';
import type { Finding } from '../check/assessment';
import type { RunOptions } from './run-options';
import type { RunReport } from './run-report';

/** Decides which findings stop a run, and reports each of the others once. */
export class Blockers {
  /** The topics of the blockers that a rehearsal has reported, and has continued despite. */
  readonly rehearsed = new Set<string>();
  private readonly allowed: readonly string[];
  private readonly reported = new Set<string>();

  constructor(
    { allow = [], force }: Pick<RunOptions, 'allow' | 'force'>,
    private readonly report: RunReport,
    private readonly isRehearsal: boolean,
  ) {
    this.allowed = [...allow, ...(force === true ? ['completeness', 'omitted-voters'] : [])];
  }

  /** Returns the sentences that describe the blockers, or null if the run can continue. */
  among(findings: readonly Finding[]): string | null {
    const sentences: string[] = [];
    for (const finding of findings) {
      const { severity, topic } = finding;
      const message = finding.message.replace(/\.$/, '');
      const blocks = severity === 'blocker' && !this.allowed.includes(topic);
      if (blocks && !ALLOWABLE_TOPICS.some((each) => each === topic)) sentences.push(message);
      else if (blocks && !this.isRehearsal) sentences.push(`${message} (to override, pass --allow ${topic})`);
      else if (severity !== 'note' && !this.reported.has(message)) {
        this.reported.add(message);
        if (blocks) this.rehearse(finding);
        else this.report.warn(finding.message);
      }
    }
    return sentences.length === 0 ? null : sentences.join('. ');
  }

  rehearse(blocker: Finding): void {
    this.rehearsed.add(blocker.topic);
    this.report.finding(blocker, []);
  }
}
