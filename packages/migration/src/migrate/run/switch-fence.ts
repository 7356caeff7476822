import type { Fence } from '../../writing/server-directories';
import { messageOf } from '../../operator-error';
import { changeAll, foreignFence, listFences, newFence, whyUnwritable } from '../source/fences';
import type { Finding } from '../check/assessment';
import type { Source } from '../source/source';
import type { RunOptions } from './run-options';
import type { RunReport } from './run-report';

type Servers = Pick<Source, 'servers'>;

export const UNFENCED = 'If ZooKeeper is started again after the switch, both systems accept writes. Pass --fence to prevent that';

/** --offline with --skip-port-check declares that the files are copies, which ZooKeeper does not start from. */
export function lacksFence({ fence, offline, skipPortCheck }: Pick<RunOptions, 'fence' | 'offline' | 'skipPortCheck'>): boolean {
  return fence !== true && (offline !== true || skipPortCheck !== true);
}

/** The fence of one `grove migrate run`. It is placed before ZooKeeper is stopped, so that no server that starts later can serve. */
export class SwitchFence {
  private readonly fence: Fence;

  constructor(
    clusterId: string,
    private readonly options: Pick<RunOptions, 'allow' | 'fence' | 'offline' | 'skipPortCheck'>,
    private readonly report: RunReport,
  ) {
    this.fence = newFence(clusterId);
  }

  async assess(source: Servers): Promise<Finding[]> {
    const blocker = (topic: string, message: string): Finding => ({ severity: 'blocker', topic, message });
    const findings: Finding[] = [];
    const foreign = foreignFence(await listFences(source), this.fence.clusterId);
    if (foreign !== null) findings.push(blocker('fenced', `${foreign}. If that cluster has not taken over, run \`grove migrate unfence\``));
    if (foreign !== null && this.options.allow?.includes('fenced') !== true) this.report.stage = 'contested';
    if (this.options.fence === true)
      for (const reason of await whyUnwritable(source)) findings.push(blocker('fence', `--fence would fail: ${reason}`));
    if (lacksFence(this.options)) findings.push(blocker('unfenced', UNFENCED));
    return findings;
  }

  async place(source: Servers): Promise<void> {
    if (this.options.fence !== true) return;
    this.report.isFenced = true;
    await changeAll(source, { type: 'fence', fence: this.fence });
    this.report.event('fenced', {}, 'ZooKeeper is fenced, so its servers cannot start again.');
  }

  /** Removes the fence after a failure, unless the finish has been sent. Never rejects; the report's advice shows if the fence remains. */
  async withdraw(withServers: (work: (source: Servers) => Promise<void>) => Promise<void>): Promise<void> {
    const { report } = this;
    if (!report.isFenced || report.stage !== 'stopping') return;
    try {
      await withServers((source) => changeAll(source, { type: 'unfence', fence: this.fence }));
      report.isFenced = false;
    } catch (error) {
      report.warn(`the fence could not be removed: ${messageOf(error)}`);
    }
  }
}
