import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { GroveError, watchStream } from '@grove/typescript';
import { openChannel } from '@grove/typescript/grpc-channel';
import type { HoldResponse } from '@grove/recipes';
import { unaryCall } from '../cluster/unary-call';
import { HoldLostError, connectRecipes, type Recipes } from '@grove/typescript/recipes';
import type { SeededRandom } from '@grove/test-kit';
import { decodeUnaryResponse, encodeUnaryRequest } from '@grove/wire';
import { QUICK_JVM } from '../clients/jvm';
import { registerProcess, unregisterProcess } from '../cluster/reaper';
import { pause, until } from '../cluster/until';
import { LOCK_TIMEOUT_MS } from '../locks/lock-environment';
import { GUARDED_LOCK, GUARDED_WRITES, NO_LOCK, checkWritesUnderLocks, type GuardedChange } from './checker/rules/writes-under-locks';
import type { Zone } from './client-zones';
import { decodeHoldResponse, encodeHoldRequest } from '../locks/hold-codec';

const CALL_TIMEOUT_MS = 1_800;
const WORK_MS_MAX = 50;
const SETTLE_MS = 60_000;
const NO_BYTES = new Uint8Array(0);

/**
 * Each kind of holder takes turns with one lock, and begins a sequential create in each turn: the TypeScript recipes, a caller of Hold
 * and the Java client. They do not always wait for the result before they release. No operator interferes, so the rule has no exception.
 */
export class GuardedWrites {
  private readonly changes: GuardedChange[] = [];
  private readonly acknowledged: string[] = [];
  private readonly violations: string[] = [];
  private readonly stopping = new AbortController();
  private readonly watch;
  private readonly writers = new Map<string, Promise<void>>();
  private writes = 0;

  constructor(
    endpoints: readonly string[],
    private readonly operator: Recipes,
    private readonly random: SeededRandom,
  ) {
    this.watch = watchStream('/guarded', { endpoints, recursive: true });
  }

  /** Java is skipped if `javaClassPath` is undefined. */
  async start(zones: readonly Zone[], javaClassPath: string | undefined): Promise<void> {
    for (const path of [GUARDED_LOCK, GUARDED_WRITES]) await this.operator.client.create(path, '', { parents: true });
    await this.watch.live();
    const report = (error: unknown): void => void this.violations.push(`writes under locks: ${String(error)}`);
    this.follow().catch(report);
    const endpoints = (): readonly string[] => this.random.pick(zones).endpoints;
    this.writers.set('recipes', this.runRecipes(endpoints()).catch(report));
    this.writers.set('hold', this.runHold(endpoints()).catch(report));
    if (javaClassPath !== undefined) this.writers.set('java', this.runJava(endpoints(), javaClassPath).catch(report));
    await until('every kind of holder has written', SETTLE_MS, () => [...this.writers.keys()].every((name) => this.countOf(name) > 0));
  }

  /** Call this after the faults are healed. */
  async check(): Promise<{ readonly summary: string; readonly violations: readonly string[] }> {
    await this.stopWriters();
    const { zxid } = await this.operator.client.setData(GUARDED_WRITES, '');
    await until('the watch has caught up', SETTLE_MS, () => (this.changes.at(-1)?.zxid ?? 0) >= zxid || this.violations.length > 0);
    return {
      summary: `writes by ${[...this.writers.keys()].map((name) => `${name}: ${this.countOf(name)}`).join(', ')}`,
      violations: [...this.violations, ...checkWritesUnderLocks(this.changes, this.acknowledged)].slice(0, 5),
    };
  }

  async close(): Promise<void> {
    await this.stopWriters();
    await this.watch.return();
  }

  private async stopWriters(): Promise<void> {
    this.stopping.abort();
    await Promise.all(this.writers.values());
  }

  private async follow(): Promise<void> {
    for await (const { type, path, zxid } of this.watch) this.changes.push({ type, path, zxid });
  }

  /** Counts the writes that began under a lock. */
  private countOf(writer: string): number {
    return this.acknowledged.filter((path) => path.startsWith(`${GUARDED_WRITES}/${writer}~`) && !path.includes(`~${NO_LOCK}~`)).length;
  }

  /** Begins a write, and returns after a random time. */
  private work(writer: string, lockNode: string, create: (path: string) => Promise<string | undefined>): Promise<void> {
    create(`${GUARDED_WRITES}/${writer}~${++this.writes}~${basename(lockNode)}~`).then(
      (path) => path !== undefined && this.acknowledged.push(path),
      () => undefined,
    );
    return pause(this.random.below(WORK_MS_MAX));
  }

  private async runRecipes(endpoints: readonly string[]): Promise<void> {
    const recipes = await connectRecipes({ endpoints, shuffleEndpoints: false, sessionTimeoutMs: LOCK_TIMEOUT_MS });
    const { signal } = this.stopping;
    const create = async (path: string): Promise<string> => (await recipes.client.create(path, '', { sequential: true })).path;
    try {
      while (!signal.aborted) {
        await recipes
          .lock(GUARDED_LOCK, (hold) => (hold.isHeld ? this.work('recipes', hold.znode, create) : Promise.resolve()), { signal })
          .catch((error: unknown) => {
            if (!(error instanceof GroveError || error instanceof HoldLostError || signal.aborted)) throw error;
            return pause(WORK_MS_MAX);
          });
      }
    } finally {
      await recipes.close().catch(() => undefined);
    }
  }

  private async runHold(endpoints: readonly string[]): Promise<void> {
    const channels = endpoints.map((endpoint) => openChannel(endpoint, undefined));
    const call = <T>(method: string, request: Uint8Array, decode: (bytes: Uint8Array) => T | null): Promise<T> =>
      unaryCall(this.random.pick(channels), 'a replica', `/grove.v1.${method}`, request, decode, CALL_TIMEOUT_MS);
    const create = async (path: string, lockSessionId: number): Promise<string | undefined> => {
      const request = encodeUnaryRequest(
        { type: 'create', path, data: NO_BYTES, kind: 'persistent', sequential: true },
        { sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0, lockSessionId },
      );
      const { result } = await call('CoordinationService/Create', request, (bytes) => decodeUnaryResponse('create', bytes));
      return result.type === 'create' ? result.path : undefined;
    };
    const lock = { path: GUARDED_LOCK, kind: 'exclusive', permits: 0, timeoutMs: LOCK_TIMEOUT_MS, data: null, waitMs: 0 } as const;
    while (!this.stopping.signal.aborted) {
      const id = randomUUID();
      const hold = (token: number, release: boolean): Promise<HoldResponse | null> =>
        call('RecipeService/Hold', encodeHoldRequest({ ...lock, id, token, release, credentials: [] }), decodeHoldResponse).catch(() =>
          pause(WORK_MS_MAX).then(() => null),
        );
      let response = await hold(0, false);
      while (response?.state === 'queued') response = await hold(response.token, false);
      if (response?.state === 'held') {
        const { znode, sessionId } = response;
        await this.work('hold', znode, (path) => create(path, sessionId));
      }
      await hold(0, true);
    }
    for (const channel of channels) channel.close();
  }

  /** The program prints the path of each acknowledged write, and exits at the end of its input. */
  private async runJava(endpoints: readonly string[], classPath: string): Promise<void> {
    const args = [endpoints.join(), String(LOCK_TIMEOUT_MS), GUARDED_LOCK, GUARDED_WRITES];
    const java = spawn('java', [...QUICK_JVM, '-cp', classPath, 'conformance.GuardedWriter', ...args]);
    const { pid = 0 } = java;
    if (pid !== 0) registerProcess(pid);
    let errors = '';
    java.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-2_000)));
    java.stdin.on('error', () => undefined);
    createInterface({ input: java.stdout }).on('line', (path) => this.acknowledged.push(path));
    this.stopping.signal.addEventListener('abort', () => java.stdin.end());
    await once(java, 'close');
    unregisterProcess(pid);
    if (java.exitCode !== 0) throw new Error(`the Java writer failed: ${errors}`);
  }
}
