import type { PersistentListener, SessionCore, SessionWatchEvent } from '@grove/typescript/session';
import { ErrorCode, type Operation, type WatchEventType } from '@grove/wire';
import type { WatchName } from '../history';
import { oneShotOf } from '../invariants/watch-requests';
import type { SeededRandom } from '@grove/test-kit';
import { PERSISTENT_WATCH_ROOT, RECURSIVE_WATCH_ROOT } from './workload';

export type PersistentWatchName = 'recursive' | 'persistent';
type WatchOptions = NonNullable<PersistentListener['options']>;

export interface WatchOwner {
  submit(operation: Operation, succeeded?: () => void): void;
  onEvent(watch: WatchName, event: SessionWatchEvent): void;
  onLost(watch: PersistentWatchName): void;
  /** Runs `action` in a separate event loop iteration after the delay, if the session is still alive. */
  later(delayMs: number, action: () => void): void;
  report(message: string): void;
}

const ROOT_OF: Readonly<Record<PersistentWatchName, string>> = { recursive: RECURSIVE_WATCH_ROOT, persistent: PERSISTENT_WATCH_ROOT };
const FILTERS: Readonly<Record<PersistentWatchName, readonly (readonly WatchEventType[])[]>> = {
  recursive: [[], [], [], ['created', 'deleted'], ['dataChanged'], ['deleted', 'dataChanged']],
  persistent: [[], [], ['childrenChanged'], ['created', 'deleted']],
};

/**
 * Manages one session's watches through the client package's watch registry. Watches are occasionally removed and set again with different
 * options.
 */
export class SessionWatches {
  /** The active persistent watches and their options. */
  private readonly persistent = new Map<PersistentWatchName, WatchOptions>();
  /** The listener for each watch kind and path. Listeners are reused, so that a watch that is set twice fires only once. */
  private readonly listeners = new Map<string, (event: SessionWatchEvent) => void>();

  constructor(
    private readonly core: SessionCore,
    private readonly random: SeededRandom,
    private readonly user: WatchOwner,
  ) {
    const registry = core.watches;
    const takeOneShot = registry.takeOneShot.bind(registry);
    const targetsOf = registry.targetsOf.bind(registry);
    let firedCount = 0;
    registry.takeOneShot = (event) => {
      const fired = takeOneShot(event);
      firedCount = fired.length;
      return fired;
    };
    registry.targetsOf = (event) => {
      const found = targetsOf(event);
      // An event without listeners is an error only if the path is not watched. If the path is watched, the event may be a duplicate: a
      // persistent watch that was restored after a reconnect can receive duplicates, and the registry returns no listeners for them.
      if (firedCount + found.length === 0 && !this.isWatched(event)) {
        user.report(`session ${core.id} received ${event.type} ${event.path} at zxid ${event.zxid} without a matching watch`);
      }
      return found;
    };
  }

  /** Sets a persistent watch with random options. */
  add(watch: PersistentWatchName): void {
    const { random } = this;
    const types = random.pick(FILTERS[watch]);
    const options: WatchOptions = {
      ...(types.length > 0 && { types }),
      ...(random.chance(0.5) && { withData: true }),
      ...(random.chance(0.3) && { withPreviousData: true }),
    };
    const path = ROOT_OF[watch];
    const isRecursive = watch === 'recursive';
    const listener: PersistentListener = {
      options,
      onEvent: (event) => this.user.onEvent(watch, event),
      onLost: (code) => {
        if (code !== ErrorCode.COMPACTED) this.user.report(`session ${this.core.id} lost its ${watch} watch: ${code}`);
        this.persistent.delete(watch);
        this.user.onLost(watch);
        this.user.later(0, () => this.add(watch));
      },
    };
    this.user.submit({ type: 'addWatch', path, mode: isRecursive ? 'persistentRecursive' : 'persistent', ...options }, () => {
      this.core.watches.addPersistent(path, isRecursive, listener);
      this.persistent.set(watch, options);
    });
  }

  /** Handles the response to a request that sets or removes a watch. */
  onAnswer(operation: Operation, code: number): void {
    if ('watch' in operation && operation.watch) this.addOneShot(operation, code);
    if (operation.type !== 'removeWatches' || code !== 0) return;
    const { path, watcherType = 'any' } = operation;
    this.core.watches.removePath(path, watcherType);
    for (const watch of this.persistent.keys()) {
      const matchesType = watcherType === 'any' || watcherType === (watch === 'recursive' ? 'persistentRecursive' : 'persistent');
      if (path !== ROOT_OF[watch] || !matchesType) continue;
      this.persistent.delete(watch);
      this.user.later(this.random.between(50, 2_000), () => this.add(watch));
    }
  }

  private addOneShot(operation: Extract<Operation, { readonly type: 'exists' | 'getData' | 'getChildren' }>, code: number): void {
    const { type, path } = operation;
    const kind = oneShotOf(type, code);
    if (kind !== null) this.core.watches.addOneShot(kind, path, this.listenerOf(kind, path));
  }

  private listenerOf(kind: WatchName, path: string): (event: SessionWatchEvent) => void {
    const key = `${kind} ${path}`;
    const listener = this.listeners.getOrInsertComputed(key, () => (event) => this.user.onEvent(kind, event));
    return listener;
  }

  private isWatched(event: SessionWatchEvent): boolean {
    for (const [watch, { types = [] }] of this.persistent) {
      const root = ROOT_OF[watch];
      const covers = event.path === root || (watch === 'recursive' && event.path.startsWith(`${root}/`));
      if (covers && (types.length === 0 || types.includes(event.type))) return true;
    }
    return false;
  }
}
