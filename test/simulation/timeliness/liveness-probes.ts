import { defaultSessionOptions } from '@grove/typescript/session';
import { defaultEngineOptions } from '@grove/engine';
import { SeededRandom } from '@grove/test-kit';
import type { Operation } from '@grove/wire';
import { Phase } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { FaultContext } from '../faults/fault-context';
import { SERVED_AFTER_OVERLAP_MS, SERVED_WITHIN_MS, STALENESS_MS_MAX, Timeliness } from '../invariants/timeliness';
import type { Timeouts } from '../settings';
import type { Report } from '../violation';
import type { CommitTimes } from './commit-times';
import { ProbeClient } from './probe-client';
import { writeOf } from './probe-workload';

const POLL_EVERY_MS = 250;
const REQUEST_CHANCE = 0.4;
/** The znode does not exist, so the probes leave the tree unchanged. A failed write is still committed. */
const PATH = '/probe';
const READ: Operation = { type: 'exists', path: PATH, watch: false };

/** Returns how many times longer than with the default settings a leader's replacement may take. */
function slownessOf({ electionTimeoutMsMax, persistStallMs }: Timeouts): number {
  return Math.max(
    1,
    electionTimeoutMsMax / defaultEngineOptions.electionTimeoutMsMax,
    persistStallMs / defaultEngineOptions.persistStallMs,
  );
}

/** Checks P13 and P14 in the liveness period, with a reader and a writer that start at a replica that keeps failing. */
export class LivenessProbes {
  private readonly probes: readonly { readonly client: ProbeClient; readonly timeliness: Timeliness; readonly operation: Operation }[];
  private readonly random: SeededRandom;
  private isStopped = false;

  constructor(
    private readonly context: FaultContext,
    minority: readonly SimulatedReplica[],
    faultTimesMs: readonly number[],
    commits: CommitTimes,
    report: Report,
  ) {
    const { plan, queue, trace, replicas, users } = context;
    this.random = new SeededRandom(plan.seed, 33);
    const slowness = slownessOf(plan.timeouts);
    const sessionTimeoutMs = Math.ceil(slowness * defaultSessionOptions.sessionTimeoutMs);
    const expected = {
      servedWithinMs: slowness * SERVED_WITHIN_MS,
      overlap: {
        servedWithinMs: slowness * SERVED_AFTER_OVERLAP_MS,
        hasOccurred: (sinceMs: number) => (faultTimesMs.at(-2) ?? -Infinity) >= sinceMs,
      },
      stalenessMsMax: slowness * STALENESS_MS_MAX,
      keepsLocks: true,
      staysConnected: false,
    };
    const environment = { queue, trace, delayMsMax: plan.network.delayMsMax };
    const reportUntilStopped: Report = (invariant, message) => {
      if (!this.isStopped) report(invariant, message);
    };
    this.probes = [READ, writeOf(PATH, 0)].map((operation) => {
      const home = this.random.pick(minority);
      const order = [home, ...replicas.filter((replica) => replica !== home)];
      const client = new ProbeClient(operation === READ ? 'reader' : 'writer', order, sessionTimeoutMs, this.random.fork(), environment);
      users.probes.push(client);
      return { client, operation, timeliness: new Timeliness(client, expected, commits, reportUntilStopped) };
    });
    this.poll();
  }

  stop(): void {
    this.isStopped = true;
    for (const { client } of this.probes) client.core.close(() => {});
  }

  private poll(): void {
    if (this.isStopped) return;
    const { queue } = this.context;
    for (const { client, timeliness, operation } of this.probes) {
      timeliness.poll(queue.nowMs);
      if (!this.random.chance(REQUEST_CHANCE)) continue;
      client.submit(operation, ({ zxid }, sentMs) => {
        timeliness.checkWait('a response', sentMs, queue.nowMs);
        timeliness.checkRead(zxid, sentMs);
      });
    }
    queue.after(POLL_EVERY_MS, null, Phase.io, () => this.poll());
  }
}
