import type { GroveClient } from '@grove/typescript';
import { connectRecipes, type Hold, type Recipes } from '@grove/typescript/recipes';

/** A client with default settings that starts at a given replica, holds a lock, and reports what it has lost since. */
export class LockHolder {
  /** The client of the first session. It is not replaced if that session ends. */
  readonly client: GroveClient;
  private readonly firstEndpoint: string | null;
  private hasChangedState = false;

  private constructor(
    private readonly recipes: Recipes,
    private readonly hold: Hold,
  ) {
    this.client = recipes.client;
    this.firstEndpoint = this.client.endpoint;
    this.client.onState((state) => (this.hasChangedState ||= state !== 'CONNECTED'));
  }

  /** Connects to the first of `endpoints`. A busy machine can make the client skip that endpoint, in which case it connects again. */
  static async start(lock: string, endpoints: readonly string[], sessionTimeoutMs?: number): Promise<LockHolder> {
    const options = { endpoints, shuffleEndpoints: false, ...(sessionTimeoutMs !== undefined && { sessionTimeoutMs }) };
    for (let attempt = 0; attempt < 5; attempt++) {
      const recipes = await connectRecipes(options);
      const holder = new LockHolder(recipes, await recipes.lock(lock));
      if (holder.firstEndpoint === endpoints[0]) return holder;
      await holder.close();
    }
    throw new Error(`a client could not start at ${endpoints[0]} before any fault was injected`);
  }

  get wasDisconnected(): boolean {
    return this.hasChangedState || this.client.endpoint !== this.firstEndpoint;
  }

  get hasLostSession(): boolean {
    return this.client.state === 'EXPIRED';
  }

  /** The reason why the lock was lost, or null while it is held. */
  get lockLoss(): string | null {
    return this.hold.isHeld ? null : String(this.hold.signal.reason);
  }

  /** Releases the lock, whether or not it is lost. Until then, the client of a lost lock refuses to write. */
  release(): Promise<void> {
    return this.hold.release();
  }

  close(): Promise<void> {
    return this.recipes.close();
  }
}
