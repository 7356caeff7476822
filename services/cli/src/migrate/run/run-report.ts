import { explainFailedCall } from '../../client/connection-error';
import { Interrupted } from '../../client/context';
import type { Context } from '../../client/context';
import { CliError, formatError } from '../../errors/cli-error';
import { colored } from '../../output/piece';
import { SEVERITY_COLORS } from '../check/assessment';
import type { Finding } from '../check/assessment';
import { Superseded } from '../cluster/import-run';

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

/** Prints the events of a run: as sentences, or as one JSON object per line. */
export class RunReport {
  stage: Stage = 'starting';
  /** True from the moment at which this run begins to fence ZooKeeper. */
  isFenced = false;
  /** True if an earlier run has left its fence. */
  hasLeftoverFence = false;

  constructor(private readonly context: Pick<Context, 'terminal' | 'output'>) {}

  get advice(): string {
    const { advice, authoritative } = STAGES[this.stage];
    return (this.isFenced || this.hasLeftoverFence) && authoritative === 'zookeeper'
      ? `${advice} ZooKeeper can start only after \`grove migrate unfence\`.`
      : advice;
  }

  /** Runs `work`. If it fails, the error also says which system is authoritative, and what to do next. */
  async explainingFailure<T>(context: Context, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof Superseded) this.stage = 'superseded';
      const message = `${formatError(await explainFailedCall(context, error)).replace(/\.$/, '')}. ${this.advice}`;
      this.printJson('failed', { message });
      if (!(error instanceof Interrupted)) throw new CliError(message, error instanceof CliError ? error.exitCode : 1);
      context.terminal.note(`Interrupted. ${this.advice}`);
      throw error;
    }
  }

  /** Prints a finding. A blocker whose topic is `allowed` is only a warning. */
  finding({ severity: original, topic, message }: Finding, allowed: readonly string[]): void {
    const severity = original === 'blocker' && allowed.includes(topic) ? 'warning' : original;
    if (!this.printJson('finding', { severity, topic, message }))
      this.context.terminal.out(colored(SEVERITY_COLORS[severity], severity), ` [${topic}] ${message}\n`);
  }

  event(event: string, fields: object, text: string): void {
    if (!this.printJson(event, fields)) this.context.terminal.out(`${text}\n`);
  }

  warn(message: string): void {
    if (!this.printJson('warning', { message })) this.context.terminal.note(colored('yellow', 'warning:'), ` ${message}`);
  }

  /** Returns false, and prints nothing, unless the output format is JSON. */
  printJson(event: string, fields: object): boolean {
    if (this.context.output !== 'json') return false;
    this.context.terminal.out(`${JSON.stringify({ event, authoritative: STAGES[this.stage].authoritative, ...fields })}\n`);
    return true;
  }
}
