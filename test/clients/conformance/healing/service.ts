import { until } from '../../../cluster/until';
import { childCount, eventually } from '../scenario';
import type { Disruption } from './disruptions';
import { HEALING_MS, type Stage } from './stage';

/** Checks that an object works again after a disruption, and prepares it for the next one. */
export type Check = (after: Disruption) => Promise<void>;

/** A program that keeps its objects open through disruptions. */
export interface Service {
  readonly pids: readonly number[];
  readonly checks: Readonly<Record<string, Check>>;
  end(): Promise<void>;
}

let lastValue = 0;

/** Returns a text that no znode has had yet. */
export function newValue(): string {
  return `value ${++lastValue}`;
}

export function healed(probe: () => unknown, expected: unknown): Promise<void> {
  return eventually(probe, expected, HEALING_MS);
}

/** Waits until `path` has exactly one child, and its czxid is accepted. */
function onlyChild(stage: Stage, path: string, accepts: (czxid: number) => boolean): Promise<{ path: string; czxid: number }> {
  return until(`${path} has the expected child`, HEALING_MS, async () => {
    const children = [];
    for await (const child of stage.admin.children(path, { withStat: true, consistency: 'linearizable' })) children.push(child);
    expect(children).toHaveLength(1);
    const [{ name, stat } = { name: '', stat: null }] = children;
    return stat !== null && accepts(stat.czxid) ? { path: `${path}/${name}`, czxid: stat.czxid } : null;
  });
}

/** Deletes the only child of `path`, once there is exactly one, and waits for its successor. */
export async function replaceOnlyChild(stage: Stage, path: string): Promise<void> {
  // A child of an ended session can still expire, and is then replaced by one that is deleted in turn. Its successor can also be created
  // just before the deletion.
  const deleted = await until(`a child of ${path} is deleted`, HEALING_MS, async () => {
    const child = await onlyChild(stage, path, () => true);
    await stage.admin.delete(child.path);
    return child;
  });
  await onlyChild(stage, path, (czxid) => czxid > deleted.czxid);
}

/** Waits until a candidate reports the token of the current lock node, which changes once more if the disruption still ends its session. */
export async function leadsWithOnlyChild(stage: Stage, path: string, token: () => number | undefined): Promise<void> {
  await onlyChild(stage, path, (czxid) => czxid === token());
}

/** Blocks a lock with a lock node that outlasts all sessions. Returns a function that unblocks it once it has a waiter. */
export async function blockLock(stage: Stage, path: string): Promise<() => Promise<void>> {
  const blocker = await stage.admin.create(`${path}/_c_operator-lock-`, null, { sequential: true, parents: true });
  return async () => {
    await healed(() => childCount(stage.admin, path), 2);
    await stage.admin.delete(blocker.path);
  };
}
