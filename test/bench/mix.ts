import type { Row } from './report';
import type { Suite } from './suite';
import { measureInTurn } from './throughput';
import { selected, workload } from './workloads';

const DATA_BYTES = 1024;
const SHAPE = { sessions: 30, outstanding: 100 };
const READ_PERCENTAGES = [0, 20, 40, 60, 80, 90, 100];

const WORKLOADS = [
  ...READ_PERCENTAGES.map((percentage) => workload(`${percentage}% reads`, DATA_BYTES, percentage / 100, SHAPE)),
  // Servers that share the cores cannot show how reads scale, but the CPU time of a read at each kind of replica predicts it.
  ...(['leader', 'follower'] as const).map((at) => workload('read', DATA_BYTES, 1, { ...SHAPE, at })),
];

/** The first experiment of ZooKeeper's paper (Hunt et al., USENIX ATC 2010). */
export const mixSuite: Suite = {
  summary: 'throughput by the share of reads, with three and with five servers; CPU per read at the leader and at a follower',
  targets: ['grove', 'zookeeper'],
  async run(context) {
    const rows: Row[] = [];
    for (const suffix of ['', '-five'] as const) {
      const targets = context.targets.map((name) => `${name === 'grove' ? name : 'zookeeper'}${suffix}` as const);
      const workloads = selected(WORKLOADS, context.only);
      rows.push(...(await measureInTurn('mix', workloads, { ...context, targets }, ({ protocol }) => protocol, `zookeeper${suffix}`)));
    }
    return rows;
  },
};
