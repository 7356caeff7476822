import { readFileSync, readdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from '@grove/typescript';
import { withCluster } from '../../cluster/with-cluster';

// The part of the cost guard (test/bench/guard.test.ts) that needs real processes. The kernel supplies the counts.
const WRITES = 60;
const onLinux = process.platform === 'linux' ? test : test.skip;

function countsOf(pids: readonly number[]) {
  const counts = { messages: 0, reads: 0, wakeUps: 0, handOffs: 0 };
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const field = (file: string, name: string) =>
        Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8'))?.[1]);
      if (Number(thread) === pid) {
        counts.messages += field('io', 'syscw');
        counts.reads += field('io', 'syscr');
        counts.wakeUps += field('status', 'voluntary_ctxt_switches');
      } else {
        // A pool thread writes to the journal, and then notifies the event loop with a second write.
        counts.handOffs += field('io', 'syscw') / 2;
      }
    }
  }
  return counts;
}

onLinux('a single write needs one system call per message, and one thread hand-off per replica (needs Linux)', async () => {
  await withCluster({ name: 'write-cost' }, async (cluster) => {
    const leader = await cluster.leader();
    // Two appends, two acknowledgements, two commit notices and the response. A follower also forwards the write.
    for (const [replica, messages] of [
      [leader, 7],
      [(leader % 3) + 1, 8],
    ] as const) {
      const client = await connect({ endpoints: [cluster.endpoint(replica)] });
      const samples: ReturnType<typeof countsOf>[][] = [];
      try {
        for (let n = 0; n < WRITES; n++) {
          const before = countsOf(cluster.pids);
          await client.setData('/', 'value');
          // The delayed commit notices belong to the write. The tail marker, which follows after 20 ms, does not.
          await pause(7);
          samples.push([before, countsOf(cluster.pids)]);
          await pause(20);
        }
      } finally {
        await client.close();
      }
      // Heartbeats and other periodic work add to most samples.
      const least = (name: keyof ReturnType<typeof countsOf>) =>
        Math.min(...samples.map(([before, after]) => (after?.[name] ?? Number.NaN) - (before?.[name] ?? Number.NaN)));
      expect(least('handOffs')).toBeGreaterThan(0);
      expect(least('handOffs')).toBeLessThanOrEqual(3);
      expect(least('messages')).toBeLessThanOrEqual(messages);
      // An event loop wakes up to read a message or the end of a hand-off, and the leader's also for the commit notices.
      expect(least('reads')).toBeLessThanOrEqual(messages + 3);
      expect(least('wakeUps')).toBeLessThanOrEqual(messages + 4);
    }
  });
});
