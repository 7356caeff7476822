import { freemem } from 'node:os';
import { until } from '../cluster/until';
import { withClusters } from './clusters';
import { resultOf } from './load/start-generator';
import { residentBytesOf } from './measure';
import { Figures, type Suite } from './suite';

const ZNODES = [1_000_000, 10_000_000];
const QUICK_ZNODES = [30_000, 300_000];
/** Free memory required per znode, in bytes. The value takes into account that a replica uses at most half of the machine's memory. */
const NEEDED_BYTES_PER_ZNODE = 1_200;
const RESTART_MS_MAX = 300_000;

export const capacitySuite: Suite = {
  summary: 'one replica with 1,000,000 and with 10,000,000 znodes: time and memory per znode',
  targets: ['grove', 'baseline'],
  async run(context) {
    const figures = new Figures('capacity', context.log);
    for (const name of context.targets) {
      await withClusters({ ...context, targets: [name], start: { servers: 1 } }, async ([target]) => {
        let from = 0;
        for (const to of context.quick ? QUICK_ZNODES : ZNODES) {
          const workload = `${to.toLocaleString('en-US')} znodes of 100 B`;
          if (target === undefined || freemem() < to * NEEDED_BYTES_PER_ZNODE)
            return context.log(`${workload}: SKIPPED: not enough free memory`);
          context.log(`${workload}  ${name}: creating them`);
          const { protocol, endpoints } = target;
          const job = { type: 'fill', protocol, endpoints, root: '/fill', perParent: 1_000, dataBytes: 100, from, to } as const;
          const { durationMs, longestGapMs } = await resultOf('filled', job, context.generator());
          figures.record(workload, name, 'create', 'op/s', ((to - from) * 1000) / durationMs);
          figures.record(workload, name, 'longest time without an answer', 'ms', longestGapMs);
          figures.record(workload, name, 'resident memory', 'MiB', Math.max(...residentBytesOf(target)) / 2 ** 20);
          await target.kill(0);
          const beganMs = performance.now();
          target.restart(0);
          await until('the replica serves again', RESTART_MS_MAX, () => target.serves(0));
          figures.record(workload, name, 'restart until it serves', 'ms', performance.now() - beganMs);
          from = to;
        }
      });
    }
    return figures.rows();
  },
};
