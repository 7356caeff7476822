import type { SeededRandom } from '@grove/test-kit';
import { pause, until } from '../../../cluster/until';
import type { CallRecord, ClientHistory, Outcome } from '../checker/history';
import type { ClientNetwork } from '../client-network';
import { EVENTUALLY_MS, type Client, type Driver } from '../driver';
import type { PipelinedOperation, PipelineOutcome } from '../protocol';
import { upTo } from '../scenario';
import { ResendCounter } from './resend-counter';

export const ROOT = '/ordered';
export const PATHS = upTo(4).map((number) => `${ROOT}/${number}`);
export const SESSION_TIMEOUT_MS = 4_000;

const LONG_TIMEOUT_MS = 10_000;
const LARGE_BATCH = 2_000;
/** In a large batch, only one result in this many is compared with the watch and the cache, because polling is slow in Python. */
const LARGE_BATCH_SAMPLING = 25;
const IMPOSSIBLE_VERSION = 2 ** 30;

/** Sends batches of random operations through one client, and records their outcomes. */
export class PipelineWorker {
  readonly history: ClientHistory;
  /** The start of every value that this worker writes. */
  readonly marker: string;
  /** The batches during which the proxies saw a write for the second time. */
  batchesWithResends = 0;
  /** The batches in which at least one call succeeded. */
  servedBatches = 0;
  longestBatchMs = 0;
  /** The errors that a client must not report in this workload. */
  readonly errors: string[] = [];
  private values = 0;
  private batches = 0;
  private watch: number | null = null;

  private constructor(
    readonly client: Client,
    readonly network: ClientNetwork,
    private readonly resends: ResendCounter,
    private readonly cache: number,
    private readonly random: SeededRandom,
  ) {
    this.history = { name: client.driver.name, calls: [], watches: [] };
    this.marker = `<${client.driver.name}:`;
  }

  static async start(driver: Driver, network: ClientNetwork, random: SeededRandom): Promise<PipelineWorker> {
    const resends = new ResendCounter();
    network.tap = () => resends.listener();
    const client = await driver.connect({ endpoints: network.endpoints, sessionTimeoutMs: SESSION_TIMEOUT_MS });
    await client.call('sync', { path: ROOT });
    const cache = await client.open('cache', { path: ROOT });
    const worker = new PipelineWorker(client, network, resends, cache.id, random);
    await worker.openWatch();
    return worker;
  }

  async run(stop: AbortSignal): Promise<void> {
    const { random } = this;
    while (!stop.aborted) {
      const size = ++this.batches % 50 === 10 ? LARGE_BATCH : 1 + random.below(30);
      const shortShare = size === LARGE_BATCH ? 0.05 : random.pick([0, 0.2, 0.2, 1]);
      const operations = upTo(size).map((number) => ({
        ...this.randomOperation(random.chance(shortShare) ? 1 + random.below(300) : LONG_TIMEOUT_MS),
        unobserved: size === LARGE_BATCH && number % LARGE_BATCH_SAMPLING !== 0,
      }));
      await this.send(operations);
      await pause(random.below(200));
    }
  }

  /** Reads the latest state of every znode, which settles all unknown outcomes. The watch and the cache must then be complete. */
  async settle(): Promise<void> {
    await until(`${this.history.name} reads every znode`, EVENTUALLY_MS, async () => {
      const calls = await this.send(PATHS.map((path) => ({ op: 'getData', path, linearizable: true, timeoutMs: LONG_TIMEOUT_MS })));
      return calls.every(({ outcome, watch, cacheReloading }) => outcome.type === 'read' && watch !== null && cacheReloading !== true);
    });
  }

  private randomOperation(timeoutMs: number): PipelinedOperation {
    const { random } = this;
    const path = random.pick(PATHS);
    if (random.chance(0.4)) return { op: 'getData', path, timeoutMs, linearizable: random.chance(0.1) };
    const data = `${this.marker}${++this.values}>`;
    if (random.chance(0.05)) return { op: 'setData', path, data, timeoutMs, version: IMPOSSIBLE_VERSION };
    if (random.chance(0.85)) return { op: random.pick(['setData', 'put'] as const), path, data, timeoutMs };
    const paths = [path, random.pick(PATHS.filter((other) => other !== path))];
    return { op: 'multi', path, timeoutMs, parts: paths.map((each) => ({ op: 'setData', path: each, data })) };
  }

  private async openWatch(): Promise<number> {
    return until(`${this.history.name} opens a watch`, EVENTUALLY_MS, async () => {
      const { id } = await this.client.open('polledWatch', { path: ROOT, timeoutMs: LONG_TIMEOUT_MS });
      const { nodes } = await this.client.call('getSubtree', { path: ROOT, timeoutMs: LONG_TIMEOUT_MS });
      this.history.watches.push({ afterZxid: Math.max(...nodes.map(({ stat }) => stat.mzxid)), events: [] });
      return (this.watch = id);
    });
  }

  private async send(operations: PipelinedOperation[]): Promise<CallRecord[]> {
    const watch = this.watch ?? (await this.openWatch());
    const [resentBefore, startMs] = [this.resends.count, performance.now()];
    const { outcomes } = await this.client.call('pipeline', { operations, watch, cache: this.cache, tasks: this.random.chance(0.5) });
    this.longestBatchMs = Math.max(this.longestBatchMs, Math.round(performance.now() - startMs));
    if (outcomes.some(({ result }) => result !== undefined)) this.servedBatches += 1;
    if (this.resends.count > resentBefore) this.batchesWithResends += 1;
    const calls = operations.map((operation, index) => this.record(operation, outcomes[index] ?? {}));
    this.history.calls.push(...calls);
    return calls;
  }

  private record(operation: PipelinedOperation, reported: PipelineOutcome): CallRecord {
    const { name, watches } = this.history;
    const { events = [], watchError, cached, cacheReloading = false } = reported;
    const log = watches.at(-1)?.events ?? [];
    log.push(...events);
    if (watchError !== undefined && this.watch !== null) {
      // Only the TypeScript client's ordered watches end with their session.
      if (name !== 'typescript' || watchError.name !== 'SESSIONEXPIRED') this.errors.push(`${name} watch: ${JSON.stringify(watchError)}`);
      this.watch = null;
    }
    const isObserved = operation.unobserved !== true;
    const [first, second] = operation.op === 'multi' ? operation.parts : [operation];
    const value = first !== undefined && 'data' in first ? first.data : undefined;
    return {
      paths: second === undefined ? [operation.path] : [operation.path, second.path],
      ...(value !== undefined && { value }),
      outcome: outcomeOf(reported, value !== undefined),
      ...(isObserved && { cached: cached?.data ?? null }),
      cacheReloading,
      watch: this.watch === null || !isObserved ? null : { index: watches.length - 1, eventCount: log.length },
    };
  }
}

function outcomeOf({ result, error }: PipelineOutcome, isWrite: boolean): Outcome {
  if (error !== undefined) return error.name === 'OUTCOMEUNKNOWN' ? { type: 'unknown' } : { type: 'failed', error: error.name };
  const zxid = (result?.stat ?? result?.results?.[0]?.stat)?.mzxid ?? 0;
  return isWrite ? { type: 'written', zxid } : { type: 'read', zxid, data: result?.data ?? '' };
}
