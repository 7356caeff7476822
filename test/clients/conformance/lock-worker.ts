import { pause } from '../../cluster/until';
import { ClientError, type Client, type Lock } from './driver';
import type { FencedResource } from './fenced-resource';

export const LOCK = '/lock';
export const COUNTER = '/counter';
/** The duration of a holder's work. It widens the window for an overlap, and leaves CPU time for restarting replicas. */
const WORK_MS = 20;

/** The state that the workers of one lock share. */
export interface Workload {
  readonly resource: FencedResource;
  /** The locks that have been granted and whose release has not been requested. */
  readonly holders: Set<Lock>;
  /** The counter values that the acknowledged updates wrote. */
  readonly written: number[];
  /** The tokens of the lock nodes that the test has deleted. Their holders may overlap with the next holder. */
  readonly revoked: Set<number>;
  readonly violations: string[];
}

/** Makes one client repeatedly acquire the lock, write to the resource and increment the counter. */
export class LockWorker {
  turns = 0;
  private isStopping = false;
  private interruption: ((lock: Lock) => Promise<void>) | null = null;
  private readonly finished: Promise<void>;

  /** @param client The client to use. An interruption may replace it. */
  constructor(
    public client: Client,
    private readonly workload: Workload,
  ) {
    this.finished = this.run().catch((error: unknown) => void workload.violations.push(`${client.driver.name}: ${String(error)}`));
  }

  /** Runs `action` instead of the work of the next turn. `action` must release the lock. */
  interrupt(action: (lock: Lock) => Promise<void>): Promise<void> {
    const done = new Promise<void>((resolve, reject) => (this.interruption = (lock) => action(lock).then(resolve, reject)));
    const ended = this.finished.then(() => Promise.reject(new Error(`the worker has ended: ${this.workload.violations.join('; ')}`)));
    return Promise.race([done, ended]);
  }

  stop(): Promise<void> {
    this.isStopping = true;
    return this.finished;
  }

  private async run(): Promise<void> {
    const { resource, holders } = this.workload;
    while (!this.isStopping) {
      const lock = await this.client.open('lock', { path: LOCK });
      resource.granted(lock.result.token);
      for (const earlier of holders) void this.expectLost(earlier, lock);
      holders.add(lock);
      const { interruption } = this;
      this.interruption = null;
      if (interruption === null) await this.work(lock);
      else await interruption(lock);
      holders.delete(lock);
      this.turns += 1;
    }
  }

  /** Checks mutual exclusion: once `next` is granted, the client of an earlier lock must no longer consider that lock valid. */
  private async expectLost(earlier: Lock, next: Lock): Promise<void> {
    if (this.workload.revoked.has(earlier.result.token)) return;
    // The request can fail only because the release has overtaken it.
    const { held } = await earlier.ask('held').catch(() => ({ held: false }));
    if (held) this.workload.violations.push(`${next.driver.name} acquired the lock while ${earlier.driver.name} held it`);
  }

  private async work(lock: Lock): Promise<void> {
    await pause(WORK_MS);
    const { held, token } = await lock.ask('held');
    if (held && this.workload.resource.write(token)) await ignoring(['NONODE', 'LOCKEXPIRED'], this.increment(lock));
    this.workload.holders.delete(lock);
    // A long failover may cost a holder its lock. The other checks still apply in that case.
    await ignoring(['LOCKLOST'], lock.ask('release'));
  }

  /** Alternates between the client's compare-and-set helper and a plain read and write that only the lock protects. */
  private async increment(lock: Lock): Promise<void> {
    if (this.turns % 2 === 0) {
      this.workload.written.push((await this.client.call('increment', { path: COUNTER })).value);
      return;
    }
    const value = Number((await this.client.call('getData', { path: COUNTER })).data) + 1;
    await writeIfHeld(this.client, lock, value);
    this.workload.written.push(value);
  }
}

/** Sets the counter in a transaction that fails with NONODE if the lock node no longer exists. */
export function writeIfHeld(client: Client, lock: Lock, value: number): Promise<unknown> {
  return client.call('multi', {
    parts: [
      { op: 'check', path: lock.result.znode },
      { op: 'setData', path: COUNTER, data: String(value) },
    ],
  });
}

async function ignoring(names: readonly string[], request: Promise<unknown>): Promise<void> {
  try {
    await request;
  } catch (error) {
    if (!(error instanceof ClientError) || !names.includes(error.report.name)) throw error;
  }
}
