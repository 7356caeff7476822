import { BLOCKS_START, blockKey } from '@grove/storage/internal/log-keys';
import { METAS_START, metaKey } from '@grove/storage/internal/snapshot-keys';
import type { SeededRandom } from '@grove/test-kit';
import { internalsOf, logOf } from '../environment/engine-internals';
import { Phase, type EventQueue } from '../environment/event-queue';
import { keyOf } from '../environment/simulated-disk';
import type { SimulatedHistory } from '../environment/simulated-history';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';
import type { Report } from '../violation';
import { AS_SUPERUSER } from './membership-requests';

/** Requests purges at random replicas, and checks that a replica keeps nothing older than the last purge that it has completed. */
export class Purges {
  /** The number of purges that were reported as successful. */
  confirmed = 0;
  private confirmedZxid = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly histories: ReadonlyMap<number, SimulatedHistory>,
    private readonly report: Report,
    private readonly trace: Trace,
  ) {}

  start(everyMs: number, untilMs: number): void {
    this.queue.after(this.random.exponential(everyMs), null, Phase.io, () => {
      if (this.queue.nowMs >= untilMs) return;
      this.request(this.random.pick(this.replicas));
      this.start(everyMs, untilMs);
    });
  }

  /** True if every replica has completed the last purge in its state, which includes every confirmed purge. */
  get areComplete(): boolean {
    return this.replicas.every((replica) => {
      const zxid = internalsOf(replica)?.tree.purgeZxid ?? 0;
      return zxid >= this.confirmedZxid && completedZxidOf(replica) === zxid;
    });
  }

  checkAll(): void {
    for (const replica of this.replicas) this.check(replica, completedZxidOf(replica));
  }

  private request(replica: SimulatedReplica): void {
    const { process } = replica;
    if (process === null) return;
    this.queue.after(0, process, Phase.io, () => {
      this.trace.add('operator', `replica ${replica.id} receives a purge`);
      process.engine?.purgeHistory(AS_SUPERUSER, (result) => {
        this.trace.add(
          'operator',
          `replica ${replica.id} responds to a purge: ${result.ok ? `zxid ${result.value.zxid}` : result.message}`,
        );
        if (!result.ok) return;
        this.confirmed++;
        this.confirmedZxid = Math.max(this.confirmedZxid, result.value.zxid);
        this.check(replica, result.value.zxid);
      });
    });
  }

  private check({ id, disk }: SimulatedReplica, zxid: number): void {
    if (zxid === 0) return;
    const kept = {
      'a log block': disk.log.range(keyOf(BLOCKS_START), keyOf(blockKey(zxid + 1)), 1, false).length > 0,
      'a snapshot': disk.snapshots.range(keyOf(METAS_START), keyOf(metaKey({ lastIndex: zxid, source: 'own' })), 1, false).length > 0,
      history: (this.histories.get(id)?.purgedZxid ?? zxid) < zxid,
    };
    for (const [name, isKept] of Object.entries(kept))
      if (isKept) this.report('purge', `replica ${id} has completed the purge at zxid ${zxid}, but still has ${name} from before it`);
  }
}

function completedZxidOf(replica: SimulatedReplica): number {
  return logOf(replica)?.purgedZxid ?? 0;
}
