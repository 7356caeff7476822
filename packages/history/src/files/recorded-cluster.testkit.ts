import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { EngineOptions } from '@grove/engine';
import { ApplyLoop } from '@grove/engine/internal/log/apply-loop';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import type { Block } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import { HistoryError } from '../history-error';
import type { HistorySource } from '../history-source';
import { openChangeSource } from './change-source';
import { FileHistoryStore } from './file-history-store';
import type { Limits } from './retention';

/** Stands in for the retained log segments. */
export class FakeSegments {
  isEnabled = false;
  droppedBefore = 0;
  size = 0;

  bytes(): number {
    return this.size;
  }

  enable(): Promise<void> {
    this.isEnabled = true;
    return Promise.resolve();
  }

  disable(): Promise<void> {
    this.isEnabled = false;
    this.size = 0;
    return Promise.resolve();
  }

  dropBefore(index: number): Promise<void> {
    this.droppedBefore = index;
    return Promise.resolve();
  }
}

/** An in-process cluster whose replicas record their history in a temporary directory. The cluster runs in virtual time, but the files do not. */
export class RecordedCluster {
  /** The limits for replicas that start from now on. */
  limits: Limits = { retentionMs: 86_400_000, maxBytes: 2 ** 30 };
  private readonly root = mkdtempSync(join(tmpdir(), 'grove-history-'));
  private readonly stores = new Map<number, FileHistoryStore>();
  private readonly retained = new Map<number, FakeSegments>();
  /** Every block that any replica has appended, by first index and chain value. */
  private readonly blocks = new Map<string, Block>();
  private readonly spy: jest.SpyInstance;

  constructor(readonly cluster: TestCluster) {
    const { blocks } = this;

    const original = ApplyLoop.prototype.onBlocksAppended;
    this.spy = jest.spyOn(ApplyLoop.prototype, 'onBlocksAppended').mockImplementation(function (this: ApplyLoop, from, appended) {
      for (const block of appended) blocks.set(`${block.firstIndex}/${block.chain}`, block);
      original.call(this, from, appended);
    });
  }

  /** Only one cluster may be open at a time. */
  static async start(
    size: number,
    overrides: Partial<EngineOptions> = {},
    seed = 1,
    limits: Partial<Limits> = {},
  ): Promise<RecordedCluster> {
    const recorded = new RecordedCluster(new TestCluster(size, overrides, seed));
    recorded.limits = { ...recorded.limits, ...limits };
    for (const { id } of recorded.cluster.replicas) await recorded.start(id);
    recorded.cluster.untilReady();
    return recorded;
  }

  directory(id: number): string {
    return join(this.root, String(id));
  }

  store(id: number): FileHistoryStore {
    const store = this.stores.get(id);
    if (store === undefined) throw new Error(`replica ${id} is down`);
    return store;
  }

  segments(id: number): FakeSegments {
    const segments = this.retained.getOrInsertComputed(id, () => new FakeSegments());
    return segments;
  }

  async start(id: number): Promise<void> {
    const replica = this.cluster.replica(id);
    const store = await FileHistoryStore.open({
      ...this.limits,
      directory: this.directory(id),
      segments: this.segments(id),
      log: (_level, message, fields) => replica.logLines.push(`${message} ${JSON.stringify(fields ?? {})}`),
    });
    this.stores.set(id, store);
    replica.history = store;
    replica.start();
  }

  /** Ends a replica's process. Changes that the engine has not passed to the store are lost. */
  async stop(id: number, mode: 'crash' | 'kill' = 'kill'): Promise<void> {
    this.cluster.replica(id)[mode]();
    await this.store(id).close();
    this.stores.delete(id);
  }

  async restart(id: number, mode: 'crash' | 'kill' = 'kill'): Promise<void> {
    await this.stop(id, mode);
    await this.start(id);
  }

  /** Runs the cluster for `durationMs` of virtual time, and lets the file operations keep up. */
  async settle(durationMs = 200, stepMs = 50): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      this.cluster.clock.run(stepMs);
      for (const store of this.stores.values()) await store.settled();
      // A store that is opening its directory again has no queue to wait for.
      await setImmediate();
    }
  }

  /** Opens a replica's history, including all changes that the replica has applied. */
  async source(id: number): Promise<HistorySource> {
    let isFlushed = false as boolean;
    void this.store(id)
      .flush(Infinity)
      .then(() => (isFlushed = true));
    while (!isFlushed) await this.settle(1, 1);
    return {
      changes: await openChangeSource(this.directory(id)),
      blocks: {
        block: ({ firstIndex, chain }): Promise<Block> => {
          const block = this.blocks.get(`${firstIndex}/${chain}`);
          return block === undefined ? Promise.reject(new HistoryError(ErrorCode.COMPACTED, 'unknown block')) : Promise.resolve(block);
        },
        close: () => Promise.resolve(),
      },
    };
  }

  async close(): Promise<void> {
    for (const id of [...this.stores.keys()]) await this.stop(id);
    this.spy.mockRestore();
    rmSync(this.root, { recursive: true, force: true });
  }
}
