import type { Finding } from '../check/assessment';

export type Authority = 'zookeeper' | 'grove' | 'unknown';

/** How far a run has come. It determines which system is authoritative, and what the operator must do if the run ends here. */
export type Stage = 'starting' | 'importing' | 'stopping' | 'finishing' | 'superseded' | 'contested' | 'finished' | BackStage;
type BackStage = 'serving' | 'frozen' | 'freezing' | 'handing-over' | 'unfencing' | 'starting-zookeeper' | 'returned';

const RUN_AGAIN = 'run the command again';
const FROZEN = `Grove is authoritative, but may accept no writes. Either ${RUN_AGAIN}, or resume service with \`grove migrate back --cancel\`.`;
const STAGES: Readonly<Record<Stage, { readonly authoritative: Authority; readonly advice: string }>> = {
  starting: { authoritative: 'unknown', advice: 'This run has changed nothing.' },
  importing: {
    authoritative: 'zookeeper',
    advice: `ZooKeeper is still authoritative, and nothing has been switched. To continue, correct any problem and ${RUN_AGAIN}.`,
  },
  stopping: {
    authoritative: 'zookeeper',
    advice: `ZooKeeper is still authoritative, but may be stopped, and Grove accepts no writes. Start ZooKeeper to restore service; to continue, ${RUN_AGAIN}.`,
  },
  finishing: {
    authoritative: 'unknown',
    advice: `It is unknown whether Grove has taken over. DO NOT start ZooKeeper. When the cluster is reachable, ${RUN_AGAIN}: its first message says which system is authoritative.`,
  },
  superseded: {
    authoritative: 'unknown',
    advice: 'Another `grove migrate` command controls the migration. Follow its messages, and do not start ZooKeeper unless it says so.',
  },
  contested: { authoritative: 'unknown', advice: 'These servers may be outdated, so do not start them. Nothing has been switched.' },
  finished: { authoritative: 'grove', advice: 'Grove is authoritative. Keep ZooKeeper stopped.' },
  serving: { authoritative: 'grove', advice: 'Grove is still authoritative, and accepts writes.' },
  // An earlier run has frozen the cluster.
  frozen: { authoritative: 'grove', advice: FROZEN },
  freezing: { authoritative: 'grove', advice: FROZEN },
  'handing-over': {
    authoritative: 'unknown',
    advice: `It is unknown which system is authoritative, and neither may accept writes. When the cluster is reachable, ${RUN_AGAIN}.`,
  },
  unfencing: {
    authoritative: 'zookeeper',
    advice: `ZooKeeper is authoritative, but may be fenced. To start it, run \`grove migrate back\` again.`,
  },
  'starting-zookeeper': {
    authoritative: 'zookeeper',
    advice: 'ZooKeeper is authoritative, and Grove accepts no writes. Start the servers that are not running.',
  },
  returned: { authoritative: 'zookeeper', advice: 'ZooKeeper is authoritative.' },
};

/** Something that a run reports. The `name` and the `fields` of a step are stable; its `text` is for people, and may be absent. */
export type RunEvent =
  | { readonly type: 'step'; readonly name: string; readonly fields: object; readonly text: string | null }
  | ({ readonly type: 'finding' } & Pick<Finding, 'severity' | 'topic' | 'message'>)
  | { readonly type: 'warning'; readonly message: string };

/** Tracks which system is authoritative, and passes the events of a run to a listener. */
export class RunReport {
  stage: Stage = 'starting';
  /** True from the moment at which this run begins to fence ZooKeeper. */
  isFenced = false;
  /** True if an earlier run has left its fence. */
  hasLeftoverFence = false;

  constructor(private readonly onEvent: (event: RunEvent, authoritative: Authority) => void) {}

  get advice(): string {
    const { advice, authoritative } = STAGES[this.stage];
    return (this.isFenced || this.hasLeftoverFence) && authoritative === 'zookeeper'
      ? `${advice} ZooKeeper can start only after \`grove migrate unfence\`.`
      : advice;
  }

  /** Reports a finding. A blocker whose topic is `allowed` is only a warning. */
  finding({ severity, topic, message }: Finding, allowed: readonly string[]): void {
    this.emit({ type: 'finding', severity: severity === 'blocker' && allowed.includes(topic) ? 'warning' : severity, topic, message });
  }

  event(name: string, fields: object, text: string | null): void {
    this.emit({ type: 'step', name, fields, text });
  }

  warn(message: string): void {
    this.emit({ type: 'warning', message });
  }

  private emit(event: RunEvent): void {
    this.onEvent(event, STAGES[this.stage].authoritative);
  }
}
