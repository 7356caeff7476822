import { GroveError, type GroveClient } from '@grove/typescript';
import { connectRecipes, type Hold, type Recipes } from '@grove/typescript/recipes';
import { pause, until } from '../../cluster/until';
import { RECOVERY_MS, WRITE_INTERVAL_MS, type Holders, type HoldersPlan, type Outcome } from './holders';

const DATA = new Uint8Array(100);
const START_ATTEMPTS = 5;

/** Holders that use the TypeScript client with its default settings. Holding a lock stands for leadership. */
export class NativeHolders implements Holders {
  private readonly holders: NativeHolder[] = [];

  async start({ root, sessionTimeoutMs, endpoints }: HoldersPlan): Promise<void> {
    for (const own of endpoints.keys()) {
      const recipes = await connectAtFirst([...endpoints.slice(own), ...endpoints.slice(0, own)], sessionTimeoutMs);
      this.holders.push(new NativeHolder(recipes, `${root}/${own}`));
    }
    await this.recover();
    for (const { outcome } of this.holders) outcome.slowestWriteMs = 0;
  }

  async recover(): Promise<void> {
    const sinceMs = performance.now();
    await until('every native holder has its lock and writes', RECOVERY_MS, () => this.holders.every((each) => each.worksSince(sinceMs)));
  }

  stop(): Promise<Outcome[]> {
    return Promise.all(this.holders.splice(0).map((holder) => holder.stop()));
  }

  /** Closes the sessions without waiting for writes in flight. */
  async close(): Promise<void> {
    await Promise.allSettled(this.holders.splice(0).map((holder) => holder.close()));
  }
}

/** A busy machine can make the client skip the first endpoint, in which case it connects again. */
async function connectAtFirst(endpoints: readonly string[], sessionTimeoutMs: number): Promise<Recipes> {
  for (let attempt = 0; attempt < START_ATTEMPTS; attempt++) {
    const recipes = await connectRecipes({ endpoints, shuffleEndpoints: false, sessionTimeoutMs });
    if (recipes.client.endpoint === endpoints[0]) return recipes;
    await recipes.close();
  }
  throw new Error(`a native holder could not start at ${endpoints[0]} before any fault was injected`);
}

class NativeHolder {
  readonly outcome = { lostLeaderships: 0, disconnects: 0, failedWrites: 0, slowestWriteMs: 0 };
  private readonly writing: Promise<void>;
  private hold: Hold | null = null;
  private lastSuccessStartMs = -Infinity;
  private isStopped = false;

  constructor(
    private readonly recipes: Recipes,
    private readonly path: string,
  ) {
    let client = recipes.client;
    this.countDisconnects(client);
    recipes.onEvent(() => {
      if (recipes.client !== client) this.countDisconnects((client = recipes.client));
    });
    void this.keepLock();
    this.writing = this.keepWriting();
  }

  worksSince(sinceMs: number): boolean {
    return this.hold?.isHeld === true && this.lastSuccessStartMs > sinceMs;
  }

  async stop(): Promise<Outcome> {
    this.isStopped = true;
    await this.writing;
    const outcome = { ...this.outcome };
    await this.close();
    return outcome;
  }

  close(): Promise<void> {
    this.isStopped = true;
    return this.recipes.close();
  }

  /** A move to another replica does not count, because the session stays valid and the application has nothing to do. */
  private countDisconnects(client: GroveClient): void {
    client.onState((state, previous) => {
      if (state === 'SUSPENDED' || (state === 'EXPIRED' && previous !== 'SUSPENDED')) this.outcome.disconnects++;
    });
  }

  private async keepLock(): Promise<void> {
    try {
      while (!this.isStopped) {
        const hold = (this.hold = await this.recipes.lock(`${this.path}/lock`));
        if (hold.isHeld) await new Promise((resolve) => hold.signal.addEventListener('abort', resolve));
        this.outcome.lostLeaderships++;
        await hold.release();
      }
    } catch (error) {
      if (!this.isStopped) throw error;
    }
  }

  private async keepWriting(): Promise<void> {
    for (; !this.isStopped; await pause(WRITE_INTERVAL_MS)) {
      const startMs = performance.now();
      const path = `${this.path}/data`;
      const { client } = this.recipes;
      try {
        await (this.lastSuccessStartMs === -Infinity ? client.put(path, DATA, { parents: true }) : client.setData(path, DATA));
        this.lastSuccessStartMs = startMs;
      } catch (error) {
        if (!(error instanceof GroveError)) throw error;
        this.outcome.failedWrites++;
      }
      this.outcome.slowestWriteMs = Math.max(this.outcome.slowestWriteMs, performance.now() - startMs);
    }
  }
}
