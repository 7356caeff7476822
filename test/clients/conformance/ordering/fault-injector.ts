import { setTimeout as sleep } from 'node:timers/promises';
import { listSessions, terminateSession } from '@grove/typescript';
import type { SeededRandom } from '@grove/test-kit';
import type { GroveCluster } from '../../../cluster/grove-cluster';
import { SESSION_TIMEOUT_MS, type PipelineWorker } from './pipeline-worker';

const RETRY_MS = 200;
/** The number of batches that each affected client completes, on average, between two faults of one sequence. */
const BATCHES_BETWEEN_FAULTS = 4;

/** Each fault undoes itself before it resolves. It resolves to false if it could not be injected. */
type Faults = Readonly<Record<string, (random: SeededRandom) => Promise<unknown>>>;

/** Injects faults in independent sequences, so that they overlap. The seed determines their order and length, but not their timing. */
export class FaultInjector {
  /** How often each kind of fault has been injected. */
  readonly counts: Record<string, number> = {};
  /** The replicas that are killed or frozen. */
  private readonly disabled = new Set<number>();

  constructor(
    private readonly cluster: GroveCluster,
    private readonly workers: readonly PipelineWorker[],
    private readonly stop: AbortSignal,
  ) {}

  /** Resolves after `stop`, when all faults have been undone. */
  async run(random: SeededRandom): Promise<void> {
    const sequences = [
      this.repeat(this.crashes(), this.workers, 2_000, random.fork()),
      this.repeat(this.freezes(), this.workers, 4_000, random.fork()),
      ...this.workers.flatMap((worker) => [
        this.repeat(this.networkFaults(worker), [worker], 1_000, random.fork()),
        this.repeat(this.pauses(worker), [worker], 20_000, random.fork()),
        this.repeat(this.sessionClosures(worker), [worker], 8_000, random.fork()),
      ]),
    ];
    await Promise.all(sequences);
  }

  /** Injects every fault once, in random order, before it repeats any. The pace follows the clients, so that a slow machine serves them too. */
  private async repeat(faults: Faults, affected: readonly PipelineWorker[], gapMsMax: number, random: SeededRandom): Promise<void> {
    const served = (): number => affected.reduce((sum, { servedBatches }) => sum + servedBatches, 0);
    let remaining: string[] = [];
    for (const name of Object.keys(faults)) this.counts[name] ??= 0;
    while (await this.wait(random.between(0, gapMsMax))) {
      if (remaining.length === 0) remaining = Object.keys(faults);
      const name = random.pick(remaining);
      const faultRandom = random.fork();
      while ((await faults[name]?.(faultRandom)) === false) if (!(await this.wait(RETRY_MS))) return;
      this.counts[name] = (this.counts[name] ?? 0) + 1;
      remaining = remaining.filter((other) => other !== name);
      const target = served() + BATCHES_BETWEEN_FAULTS * affected.length;
      while (served() < target) if (!(await this.wait(RETRY_MS))) return;
    }
  }

  /** Resolves to false, without further delay, if the run is stopped. */
  private wait(ms: number): Promise<boolean> {
    return sleep(ms, true, { signal: this.stop }).catch(() => false);
  }

  private crashes(): Faults {
    const kill = (id: number, ms: number): Promise<boolean> =>
      this.disable(id, async () => {
        await this.cluster.kill(id);
        await this.wait(ms);
        this.cluster.startReplica(id);
      });
    return {
      'replica killed': (random) => kill(random.pick(this.cluster.ids), random.between(0, 1_000)),
      'leader killed twice': async () => {
        for (let kills = 0; kills < 2;) {
          if (await kill(await this.cluster.leader(), 0)) kills += 1;
          else if (!(await this.wait(RETRY_MS))) return false;
        }
        return true;
      },
    };
  }

  private freezes(): Faults {
    const freeze = (id: number, random: SeededRandom): Promise<boolean> =>
      this.disable(id, async () => {
        this.cluster.pause(id);
        await this.wait(random.between(500, 3_000));
        this.cluster.resume(id);
      });
    return {
      'replica frozen': (random) => freeze(random.pick(this.cluster.ids), random),
      'leader frozen': async (random) => freeze(await this.cluster.leader(), random),
    };
  }

  private async disable(id: number, fault: () => Promise<void>): Promise<boolean> {
    if (this.disabled.has(id)) return false;
    this.disabled.add(id);
    await fault().finally(() => this.disabled.delete(id));
    return true;
  }

  private networkFaults({ network, marker }: PipelineWorker): Faults {
    return {
      'connections cut': () => Promise.resolve(network.cut()),
      'responses lost': async (random) => {
        if ((await Promise.race([network.loseResponseTo(marker), this.wait(20_000).then(() => false)])) === false) return false;
        await this.wait(random.between(100, 800));
        network.cut();
        return true;
      },
      'request delayed': async (random) => {
        const deliver = network.delayRequest(marker);
        await this.wait(random.between(500, 4_000));
        return deliver();
      },
      'client partitioned': async (random) => {
        network.partition();
        await this.wait(random.between(100, 1_500));
        network.heal();
      },
    };
  }

  private pauses({ client: { driver } }: PipelineWorker): Faults {
    return {
      'client paused': async (random) => {
        driver.signal('SIGSTOP');
        await this.wait(random.pick([300, 1_000, 2_500, SESSION_TIMEOUT_MS + 1_000]));
        driver.signal('SIGCONT');
      },
    };
  }

  private sessionClosures({ history: { name }, network }: PipelineWorker): Faults {
    const close = async (endpoint: string): Promise<boolean> => {
      const session = (await listSessions(endpoint, {}, { timeoutMs: 1_000 })).find(({ address }) => network.isSourceOf(address));
      if (session !== undefined) await terminateSession(endpoint, session.sessionId, { timeoutMs: 1_000, force: true });
      return session !== undefined;
    };
    // Another fault may have made the replica unavailable.
    return { [`${name} session closed`]: (random) => close(random.pick(this.cluster.endpoints())).catch(() => false) };
  }
}
