import type { Fence } from '../../writing/server-directories';
import { messageOf } from '../../operator-error';
import { changeAll, foreignFence, listFences, newFence, whyUnwritable } from '../source/fences';
import type { Finding } from '../check/assessment';
import type { Source } from '../source/source';
import type { RunOptions } from './run-options';
import type { RunReport } from './run-report';

type Servers = Pick<Source, 'servers'>;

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
    const { fence, offline, skipPortCheck } = this.options;
    const blocker = (topic: string, message: string): Finding => ({ severity: 'blocker', topic, message });
    const findings: Finding[] = [];
    const foreign = foreignFence(await listFences(source), this.fence.clusterId);
    if (foreign !== null) findings.push(blocker('fenced', `${foreign}. If that cluster has not taken over, run \`grove migrate unfence\``));
    if (foreign !== null && this.options.allow?.includes('fenced') !== true) this.report.stage = 'contested';
    if (fence === true) for (const reason of await whyUnwritable(source)) findings.push(blocker('fence', `--fence would fail: ${reason}`));
    // These two options declare that the files are copies, which ZooKeeper does not start from.
    else if (offline !== true || skipPortCheck !== true)
      findings.push(
        blocker('unfenced', 'If ZooKeeper is started again after the switch, both systems accept writes. Pass --fence to prevent that'),
      );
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
