import type { Acl } from '@grove/client';
import { CliError } from '../errors/cli-error';
import type { SequenceCounters } from './counters';
import { isHidden, isSameAcl, isSameData, parentOf } from './side';
import type { WriteOutcome, MirrorSide, Znode } from './side';
import type { CopyState } from './copy-state';

/** Number of znodes in flight, enough to saturate the connection. */
const ZNODES_IN_FLIGHT_MAX = 512;
/** Approximate limit on data in flight. It lowers the concurrency for large znodes. */
const BYTES_IN_FLIGHT_MAX = 64 * 1024 * 1024;
/** Maximum retries for a znode that another client keeps modifying in the target. */
const TRIES = 20;

export interface MirrorOptions {
  readonly source: MirrorSide;
  readonly target: MirrorSide;
  /** If set, replaces the ACL of every copied znode. */
  readonly acl: readonly Acl[] | null;
  readonly tally: CopyState;
  /** Receives every source znode that has ever had children. */
  readonly counters: SequenceCounters;
  /** Progress callback, called once per znode. */
  readonly advance: () => void;
}

interface Task {
  readonly path: string;
  /** True if the parent was just created, so the znode is assumed not to exist in the target. */
  readonly isNew: boolean;
  /** True to include all descendants. */
  readonly isDeep: boolean;
  /** Number of retries of this znode or an ancestor. */
  readonly tries: number;
}

/**
 * Makes the target match the source, writing only the differences. Each znode is read from the source, read from the target, and then
 * written. A concurrent change in the source triggers the watch and another comparison, so the last read of a znode always follows its last
 * change.
 */
export class Mirror {
  /** Decaying maximum of recent data sizes, used to limit concurrency. */
  private recentBytes = 0;
  private readonly waiting: Task[] = [];

  constructor(private readonly options: MirrorOptions) {}

  /** Compares the whole subtree, parents before children. */
  async compareAll(): Promise<void> {
    this.options.tally.beginRound();
    await this.work([{ path: '', isNew: false, isDeep: true, tries: 0 }]);
    await this.compare(this.options.tally.endRound());
  }

  /** Compares only the given znodes, shallowest first, because a child needs its parent. */
  async compare(paths: ReadonlySet<string>): Promise<void> {
    const byDepth = new Map<number, Task[]>();
    for (const path of paths) {
      const depth = path.split('/').length;
      const tasks = byDepth.get(depth) ?? [];
      tasks.push({ path, isNew: false, isDeep: false, tries: 0 });
      byDepth.set(depth, tasks);
    }
    for (const depth of [...byDepth.keys()].sort((a, b) => a - b)) await this.work(byDepth.get(depth) ?? []);
  }

  private work(tasks: readonly Task[]): Promise<void> {
    const { waiting } = this;
    waiting.push(...tasks);
    let active = 0;
    return new Promise<void>((resolve, reject) => {
      let failure: { readonly error: unknown } | null = null;
      const pump = (): void => {
        while (failure === null && active < ZNODES_IN_FLIGHT_MAX && (active === 0 || active * this.recentBytes < BYTES_IN_FLIGHT_MAX)) {
          const task = waiting.pop();
          if (task === undefined) break;
          active++;
          this.reconcile(task)
            .catch((error: unknown) => (failure ??= { error }))
            .then(() => {
              active--;
              pump();
            }, reject);
        }
        if (active > 0) return;
        // Reject only after all writes in flight have finished, so that none can overwrite a write of a later session.
        const failed = failure;
        if (failed === null) resolve();
        else reject(failed.error instanceof Error ? failed.error : new Error(String(failed.error)));
      };
      pump();
    });
  }

  private async reconcile(task: Task): Promise<void> {
    const { path, isDeep, tries } = task;
    const { source, target, tally } = this.options;
    if (source.isReserved(path) || target.isReserved(path)) return;
    const from = await source.read(path);
    this.options.advance();
    if (from !== null && from.kind !== 'ephemeral' && from.count > 0) this.options.counters.add(path);
    if (from !== null && tally.isCopied(path, from.fingerprint)) {
      if (isDeep) for (const name of from.children) this.waiting.push({ path: `${path}/${name}`, isNew: false, isDeep, tries });
      return;
    }
    const to = task.isNew ? null : await target.read(path);
    this.recentBytes = Math.max(from?.data?.length ?? 0, to?.data?.length ?? 0, this.recentBytes * 0.99);
    if (from === null || from.kind === 'ephemeral') {
      if (path === '' && isDeep && tries === 0) {
        throw new CliError(
          `the znode to copy ${from === null ? 'does not exist' : 'is ephemeral'} in ${source.name}; the target was not changed`,
        );
      }
      if (to !== null) await this.remove(path, to);
      tally.recordAbsent(path, from !== null);
      return;
    }
    // The znode belongs to a client that already uses the target.
    if (to?.kind === 'ephemeral') {
      tally.occupy(path);
      return;
    }
    const outcome = await this.put(path, from, to);
    if (outcome !== 'done') {
      this.retry(task, outcome);
      return;
    }
    tally.recordCopied(path, from.data?.length ?? 0, from.fingerprint);
    if (!isDeep) return;
    const inSource = new Set(from.children);
    const inCopyAlone = (to?.children ?? []).filter((name) => !inSource.has(name));
    for (const name of inSource) this.waiting.push({ path: `${path}/${name}`, isNew: to === null, isDeep, tries });
    for (const name of inCopyAlone) this.waiting.push({ path: `${path}/${name}`, isNew: false, isDeep, tries });
  }

  /** Retries after a concurrent write to the target. If the parent is missing, starts from the parent. */
  private retry({ path, isDeep, tries }: Task, outcome: WriteOutcome): void {
    if (tries >= TRIES)
      throw new CliError(`cannot write ${path || 'the root'} in the target because it keeps being modified by another client`);
    const at = outcome === 'missing' ? parentOf(path) : path;
    this.waiting.push({ path: at, isNew: false, isDeep: isDeep || at !== path, tries: tries + 1 });
  }

  private async put(path: string, from: Znode, to: Znode | null): Promise<WriteOutcome> {
    const { source, target, tally } = this.options;
    const acl = this.options.acl ?? from.acl;
    if (acl.some(isHidden)) {
      // An ACL with a masked hash would match no client.
      throw new CliError(
        `${source.name} masks part of the ACL of ${path || 'the root'}; copying it requires the admin permission (${source.authOption} digest:USER:PASSWORD), ` +
          'or --acl to replace all ACLs',
      );
    }
    if (to === null) {
      if (path === '') await target.makeParents();
      const outcome = await target.create(path, { ...from, acl });
      if (outcome === 'done') tally.written++;
      return outcome;
    }
    const writes: Promise<WriteOutcome>[] = [];
    if (!isSameData(from.data, to.data)) writes.push(target.setData(path, from.data));
    // Set the ACL after the data, because the new ACL may lock out the caller.
    if (!isSameAcl(acl, to.acl)) writes.push(target.setAcl(path, acl));
    if (writes.length === 0) return 'done';
    const outcomes = await Promise.all(writes);
    tally.written++;
    return outcomes.find((outcome) => outcome !== 'done') ?? 'done';
  }

  /** Deletes a target subtree that does not exist in the source. Returns false if the znode is kept. */
  private async remove(path: string, to: Znode): Promise<boolean> {
    const { target, tally } = this.options;
    // An ephemeral znode belongs to a client that already uses the target.
    if (to.kind === 'ephemeral' || !tally.mayDelete(path)) return false;
    for (let tries = 0; tries < TRIES; tries++) {
      const outcome = await target.delete(path);
      if (outcome !== 'hasChildren') {
        if (outcome === 'done') tally.deleted++;
        tally.recordAbsent(path, false);
        return true;
      }
      const found = await target.read(path);
      for (const name of found?.children ?? []) {
        const child = await target.read(`${path}/${name}`);
        if (child !== null && !(await this.remove(`${path}/${name}`, child))) return false;
      }
    }
    throw new CliError(`cannot delete ${path} in the target: another client keeps creating children`);
  }
}
