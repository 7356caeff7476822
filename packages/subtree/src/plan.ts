import type { Acl, Stat } from '@grove/wire';
import { isMasked } from '@grove/wire/client/rights';
import { parentOf } from '@grove/wire/client/znode-path';
import { isSameAcl, isTemporaryAcl } from './acls';
import { batchesOf } from './batches';
import { SubtreeError, type Cluster, type Problem } from './cluster';
import { ErrorCode } from './codes';
import { counterOf } from './counters';
import { readOne } from './read';
import { isSameData, type Znode } from './znode';

/** What may be replaced in an existing znode. A copy replaces only data, because another ACL or kind could expose or expire that data. */
export type Overwrite = 'nothing' | 'data' | 'dataAndAcl';

/** An existing znode, and how it differs from the intended one. `acl` is empty if it was not compared. */
export interface Existing {
  readonly stat: Stat;
  readonly acl: readonly Acl[];
  readonly dataDiffers: boolean;
  readonly aclDiffers: boolean;
}

/** `complete` finishes the work of an earlier run: it raises the sequence counter, or replaces a temporary ACL. */
export type Action = 'create' | 'overwrite' | 'complete' | 'unchanged' | 'keepChanged' | Problem['action'];

/** The decision for one znode. Its writes are conditional on `existing`. */
export interface Step {
  readonly path: string;
  readonly action: Action;
  /** The ErrorCode of a conflict or failure. */
  readonly code: number;
  readonly reason: string;
  readonly znode: Znode;
  readonly existing: Existing | null;
  readonly setsData: boolean;
  readonly setsAcl: boolean;
}

export function isProblem<Item extends { readonly action: string }>(item: Item): item is Item & Pick<Problem, 'action'> {
  return item.action === 'conflict' || item.action === 'failed';
}

/** Throws the first conflict or failure. */
export function requireNoProblem(items: readonly Pick<Step, 'path' | 'action' | 'code' | 'reason'>[]): void {
  const problem = items.find(isProblem);
  if (problem !== undefined) throw new SubtreeError(problem.code, problem.path, problem.reason);
}

/** The conflict rules of every copy, import and restore. */
export function planStep(znode: Znode, existing: Existing | null, overwrite: Overwrite): Step {
  const step = (action: Action, reason = '', code = 0): Step => {
    return { path: znode.path, action, code, reason, znode, existing, setsData: false, setsAcl: false };
  };
  const conflict = (reason: string): Step => step('conflict', `${reason}; delete it first`, ErrorCode.NODEEXISTS);
  const writing = (planned: Step): Step =>
    znode.acl?.some(isMasked) === true
      ? step(
          'failed',
          'the password hashes in the ACL of its source are masked; authenticate with the admin permission, or specify another ACL',
          ErrorCode.INVALIDACL,
        )
      : planned;
  if (existing === null) return writing(step('create'));
  const { stat, dataDiffers, aclDiffers } = existing;
  const { kind, ttlMs } = znode.lifetime ?? stat;
  if (stat.kind === 'ephemeral') return conflict('it is ephemeral, so its data would be lost when its session ends');
  const kindDiffers = stat.kind !== kind || stat.ttlMs !== ttlMs;
  // A client that recreates a deleted parent makes it persistent. That is a change like any other, except that no write can undo it.
  if (kindDiffers && (overwrite !== 'nothing' || (stat.kind !== kind && stat.kind !== 'persistent'))) {
    return conflict(`it exists with a different kind or TTL (${stat.kind})`);
  }
  const isUnfinished = aclDiffers && isTemporaryAcl(existing.acl);
  const hasOtherAcl = aclDiffers && !isUnfinished;
  if (overwrite === 'data' && hasOtherAcl) return conflict('it exists with a different ACL');
  let planned = step('unchanged');
  if (dataDiffers || hasOtherAcl || kindDiffers) {
    const content = dataDiffers && hasOtherAcl ? 'data and ACL differ' : dataDiffers ? 'data differs' : 'ACL differs';
    const reason = kindDiffers ? 'kind or TTL differs' : content;
    planned =
      overwrite === 'nothing'
        ? { ...step('keepChanged', reason), setsAcl: isUnfinished }
        : { ...step('overwrite', reason), setsData: dataDiffers, setsAcl: aclDiffers };
  } else if (isUnfinished) {
    planned = { ...step('complete', 'an interrupted run created it with a temporary ACL'), setsAcl: true };
  } else if (counterOf(stat) < (znode.counter ?? 0) && (stat.kind !== 'container' || stat.numChildren > 0)) {
    planned = step('complete', 'it exists again; only its sequence counter is restored');
  }
  return planned.setsAcl || overwrite === 'data' ? writing(planned) : planned;
}

/** Compares znodes with the cluster. It writes nothing. */
export class Planner {
  /** Parents that do not exist, whose descendants need no comparison. */
  private readonly missing = new Set<string>();
  /** Parents that are ephemeral in the cluster, or are below such a znode. Their descendants get no steps. */
  private readonly blocked = new Set<string>();

  /** @param comparesLeaves If false, existing znodes without children in the source count as unchanged. */
  constructor(
    private readonly cluster: Cluster,
    private readonly overwrite: Overwrite,
    private readonly comparesLeaves = true,
  ) {}

  /** Parents must precede their children, in the same call or an earlier one. */
  async plan(znodes: readonly Znode[]): Promise<Step[]> {
    const { cluster, missing, blocked } = this;
    const allowed = znodes.filter(({ path }) => !cluster.isReserved(path));
    const stats = await this.statsOf(allowed);
    const planned = await cluster.map(allowed, async (znode) => {
      const stat = stats.get(znode.path);
      const step = planStep(znode, stat === undefined || stat === null ? null : await this.compare(znode, stat), this.overwrite);
      const [size, limit] = [znode.data?.length ?? 0, cluster.limits.maxDataBytes];
      if (size <= limit || !(step.action === 'create' || step.setsData)) return step;
      const reason = `its data has ${size} bytes, but the limit is ${limit}`;
      return { ...step, action: 'failed', code: ErrorCode.DATATOOLARGE, reason } as const;
    });
    return planned.filter(({ path, znode, existing }) => {
      const isBlocked = blocked.has(parentOf(path));
      if (znode.children !== 0 && (isBlocked || existing?.stat.kind === 'ephemeral')) blocked.add(path);
      if (znode.children !== 0 && existing === null && stats.get(path) !== null) missing.add(path);
      return !isBlocked;
    });
  }

  /** Null stands for a path that the caller may not read. A restore tries to create it, because an earlier run may have done that. */
  private async statsOf(znodes: readonly Znode[]): Promise<ReadonlyMap<string, Stat | null>> {
    const { cluster } = this;
    const absent = new Set<string>();
    const parts = znodes.flatMap(({ path }) => {
      const parent = parentOf(path);
      if (!this.missing.has(parent) && !absent.has(parent)) return { type: 'exists', path } as const;
      absent.add(path);
      return [];
    });
    const stats = new Map<string, Stat | null>();
    await cluster.map([...batchesOf(parts, () => 1, cluster.partsMax)], async (batch) => {
      const { results = [] } = (await cluster.read({ type: 'multiRead', parts: batch })) ?? {};
      for (const [index, { code, result }] of results.entries()) {
        const path = batch[index]?.path ?? '';
        if (code === ErrorCode.NOAUTH && this.overwrite !== 'data') stats.set(path, null);
        else if (code !== ErrorCode.OK && code !== ErrorCode.NONODE) throw new SubtreeError(code, path, 'the znode cannot be read');
        if (result?.type === 'exists' && result.stat !== null) stats.set(path, result.stat);
      }
    });
    return stats;
  }

  /** The data is read after `stat`. If it is newer, the conditions of the step's writes fail. */
  private async compare(znode: Znode, stat: Stat): Promise<Existing | null> {
    const { cluster } = this;
    const { path, data } = znode;
    if (!this.comparesLeaves && znode.counter === 0) return { stat, acl: [], dataDiffers: false, aclDiffers: false };
    const mayBeSame = data !== undefined && (data?.length ?? 0) === stat.dataLength && !(znode.isEmptyFile === true && stat.version === 0);
    const [found, acl] = await Promise.all([
      mayBeSame ? readOne(cluster, path) : null,
      znode.acl === undefined ? [] : cluster.aclOf(path, stat),
    ]);
    if (acl === null) return null;
    if (acl === 'changed') {
      const now = (await readOne(cluster, path))?.stat ?? null;
      return now === null ? null : this.compare(znode, now);
    }
    const dataDiffers = data !== undefined && (found === null || !isSameData(data, found.data));
    return { stat, acl, dataDiffers, aclDiffers: znode.acl !== undefined && !isSameAcl(znode.acl, acl) };
  }
}
