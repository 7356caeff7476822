import type { HoldRequest, HoldResponse } from '@grove/recipes';
import type { Hold, HoldOptions, Recipes } from '@grove/typescript/recipes';
import type { AccessUser } from '@grove/access-policy';

export const LOCK_PATH = '/locks/shared';
export const LOCK_TIMEOUT_MS = 2_000;
export const SEMAPHORE_PERMITS = 2;

export type LockKind = 'exclusive' | 'read' | 'write' | 'semaphore';

/** The cluster and clock, either simulated or real, that the lock workload runs against. */
export interface LockEnvironment {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  /** Returns a number in [0, 1). */
  random(): number;
  /** Calls RecipeService.Hold on one replica. Resolves to null if the call fails. */
  hold(replica: number, request: HoldRequest): Promise<HoldResponse | null>;
  readonly replicaCount: number;
  /** Clients that use the TypeScript recipes library. Their session timeout is LOCK_TIMEOUT_MS. */
  readonly recipeClients: readonly Recipes[];
  /** A client with superuser privileges. */
  readonly operator: Recipes;
  /** Without `force`, it may resolve before the session has ended. */
  terminateSession(sessionId: number, force: boolean): Promise<unknown>;
  /** The users that call Hold. Each user's password equals its name. */
  readonly users: readonly AccessUser[];
}

export function pick<T>(environment: LockEnvironment, items: readonly T[]): T {
  const item = items[Math.floor(environment.random() * items.length)];
  if (item === undefined) throw new RangeError('cannot pick from an empty array');
  return item;
}

/** Runs `work` under a lock of the TypeScript recipes. */
export function withLock(
  recipes: Recipes,
  path: string,
  kind: LockKind,
  work: (hold: Hold) => Promise<void>,
  options?: HoldOptions,
): Promise<void> {
  if (kind === 'semaphore') return recipes.semaphore(path, SEMAPHORE_PERMITS, work, options);
  return recipes[({ exclusive: 'lock', read: 'readLock', write: 'writeLock' } as const)[kind]](path, work, options);
}
