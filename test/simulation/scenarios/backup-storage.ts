import { MissingObjectError, StorageError, type ObjectStorage } from '@grove/backup/internal/continuous/storage/object-storage';
import type { SeededRandom } from '@grove/test-kit';
import type { EventOwner } from '../environment/event-queue';
import type { RunLoop } from '../environment/run-loop';

/** The longest delay of a request or a response. */
export const LATE_MS_MAX = 3_000;
const TIMEOUT_MS = 500;
const KEY_WRITE_INTERVAL_MS = 1_000;

/** A bucket. Each request is atomic, but a listing takes one request per page. A request may outlive the process that sent it. */
export class SimulatedBucket {
  readonly objects = new Map<string, Uint8Array>();
  /** The probability of each fault: a lost request, a lost response, a late response, and a request that arrives after its timeout. */
  faultChance = 0;
  downUntilMs = 0;
  private readonly headWrittenMs = new Map<string, number>();

  constructor(
    private readonly loop: RunLoop,
    private readonly random: SeededRandom,
    private readonly plan: { readonly latencyMs: number; readonly pageNames: number },
    private readonly onThrottled: (key: string) => void,
  ) {}

  clientOf(owner: EventOwner | null): ObjectStorage {
    const { objects, plan } = this;
    const request = <T>(work: () => T): Promise<T> => this.request(owner, work);
    const page = (directory: string, after: string): string[] => this.namesAfter(directory, after).slice(0, plan.pageNames);
    return {
      urlOf: (key) => key,
      async *list(directory, after = '') {
        for (let last: string | undefined = after; last !== undefined;) {
          const start: string = last;
          const names = await request(() => page(directory, start));
          yield* names;
          last = names[plan.pageNames - 1];
        }
      },
      put: async (key, body) => {
        const bytes = body instanceof Uint8Array ? body : Buffer.concat(await Array.fromAsync(body));
        if (key.includes('/heads/')) this.noteHeadWrite(key);
        await request(() => objects.set(key, bytes));
      },
      async *get(key) {
        const bytes = await request(() => objects.get(key));
        if (bytes === undefined) throw new MissingObjectError(key);
        yield bytes;
      },
      delete: (key) => request(() => void objects.delete(key)),
      close: () => undefined,
    };
  }

  private noteHeadWrite(key: string): void {
    if (this.loop.nowMs - (this.headWrittenMs.get(key) ?? -Infinity) < KEY_WRITE_INTERVAL_MS) this.onThrottled(key);
    this.headWrittenMs.set(key, this.loop.nowMs);
  }

  private namesAfter(directory: string, after: string): string[] {
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(directory));
    const names = new Set(keys.map((key) => key.slice(directory.length).split('/')[0] ?? ''));
    return [...names].filter((name) => name > after).sort();
  }

  private request<T>(owner: EventOwner | null, work: () => T): Promise<T> {
    const { loop, random, faultChance } = this;
    const latencyMs = (): number => random.between(0, this.plan.latencyMs);
    const isLost = loop.nowMs < this.downUntilMs || random.chance(faultChance);
    const isLate = random.chance(faultChance);
    const isAnswered = !isLost && !isLate && !random.chance(faultChance);
    const responseMs = random.chance(faultChance) ? random.between(0, LATE_MS_MAX) : latencyMs();
    return new Promise((resolve, reject) => {
      if (!isAnswered) loop.after(random.between(1, TIMEOUT_MS), owner, () => reject(new StorageError('the request failed')));
      if (isLost) return;
      loop.after(isLate ? random.between(TIMEOUT_MS, LATE_MS_MAX) : latencyMs(), null, () => {
        const result = work();
        if (isAnswered) loop.after(responseMs, owner, () => resolve(result));
      });
    });
  }
}

/** Stands in for age, in both directions. Replicas get it only for encrypting, so the product cannot read back what it has stored. */
export async function* invertBits(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const piece of source) yield piece.map((byte) => ~byte);
}
