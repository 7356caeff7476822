import type { Acl } from '@grove/typescript';
import { absolutePath, isSameAcl, isSameData } from '@grove/subtree';
import { isMasked } from '@grove/wire';
import { OperatorError } from '../operator-error';
import type { SequenceCounters } from './counters';
import { ReadDeniedError, readFrom, relativeParentOf, type CopySide, type WriteOutcome, type Znode } from './side';
import type { CopyState } from './copy-state';
import type { TargetWriter } from './target-writer';

/** Maximum number of znodes that are copied concurrently. It is high enough to saturate the connection. */
const ZNODES_IN_FLIGHT_MAX = 512;
/** Approximate limit on the data in flight, in bytes. If znodes are large, this limit reduces the number that are copied concurrently. */
const BYTES_IN_FLIGHT_MAX = 64 * 1024 * 1024;
/** Maximum retries for a znode that another client keeps modifying in the target. */
const TRIES = 20;
const STOP_CLIENT = 'Stop that client, and run the command again';

export interface CopierOptions {
  readonly source: CopySide;
  readonly target: TargetWriter;
  /** If set, every copied znode gets this ACL instead of its original ACL. */
  readonly acl: readonly Acl[] | null;
  readonly tally: CopyState;
  /**
   * The object that restores sequence counters in the target. Every source znode that has ever had children is registered with this object.
   */
  readonly counters: SequenceCounters;
  /** Progress callback, called once per znode. */
  readonly advance: () => void;
}

interface Task {
  readonly path: string;
  /** True if the znode's parent was just created in the target, in which case the znode is assumed not to exist there yet. */
  readonly isNew: boolean;
  /** True if all descendants of the znode must be compared too. */
  readonly isDeep: boolean;
  /** True if a child could not be written because this znode may be missing in the target. */
  readonly isNeeded?: boolean;
  /** Number of times that copying this znode, or one of its ancestors, has been retried. */
  readonly tries: number;
}

/**
 * Makes the target match the source, writing only the differences. Each znode is read from the source, read from the target, and then
 * written. If a znode changes in the source in the meantime, the watch triggers another comparison, so the znode's final state is always
 * copied.
 */
export class Copier {
  /**
   * The size of the largest recently read znode, in bytes. The value decays with each read. It is used to limit the number of znodes that
   * are copied concurrently.
   */
  private recentBytes = 0;
  private readonly waiting: Task[] = [];
  /** True after a complete comparison. From then on, a missing root is a deletion to copy, and not a wrong path. */
  private hasCompared = false;
  private checksTarget = false;

  constructor(private readonly options: CopierOptions) {}

  /** Compares the whole subtree, parents before children. */
  async compareAll(): Promise<void> {
    this.options.tally.beginRound();
    await this.work([{ path: '', isNew: false, isDeep: true, tries: 0 }]);
    await this.compare(this.options.tally.endRound());
    this.hasCompared = true;
  }

  /** Like `compareAll`, but also records the copied znodes that other clients have changed in the target. Their writes are preserved. */
  async compareAllAndCheckTarget(): Promise<void> {
    this.checksTarget = true;
    try {
      await this.compareAll();
    } finally {
      this.checksTarget = false;
    }
  }

  /** Compares only the given znodes. The shallowest are compared first, because a parent must exist before its child can be created. */
  async compare(paths: ReadonlySet<string>): Promise<void> {
    const tasks = [...paths].map((path): Task => ({ path, isNew: false, isDeep: false, tries: 0 }));
    const byDepth = Map.groupBy(tasks, ({ path }) => path.split('/').length);
    for (const depth of [...byDepth.keys()].sort((a, b) => a - b)) await this.work(byDepth.get(depth) ?? []);
  }

  private work(tasks: readonly Task[]): Promise<void> {
    const { waiting } = this;
    for (const task of tasks) waiting.push(task);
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
        // Reject only after all writes in flight have finished. Otherwise one of these writes could arrive after the copy has reconnected,
        // and overwrite a newer write from the new session.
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
    const from = await readFrom('source', source, path);
    this.options.advance();
    if (from !== null && from.kind !== 'ephemeral' && from.count > 0) this.options.counters.add(path);
    this.recentBytes = Math.max(from?.data?.length ?? 0, this.recentBytes * 0.99);
    if (from !== null && (await this.isCopied(task, from))) {
      if (this.checksTarget) await this.checkTarget(path, from);
      if (isDeep) for (const name of from.children) this.waiting.push({ path: `${path}/${name}`, isNew: false, isDeep, tries });
      return;
    }
    const to = task.isNew ? null : await target.read(path);
    this.recentBytes = Math.max(to?.data?.length ?? 0, this.recentBytes);
    if (from === null || from.kind === 'ephemeral') {
      if (path === '' && isDeep && tries === 0 && !this.hasCompared) {
        throw new OperatorError(
          `${source.root} ${from === null ? 'does not exist' : 'is ephemeral'} in ${source.name}; the target was not changed. Check the source path`,
        );
      }
      if (to !== null) await this.remove(path, to);
      tally.recordAbsent(path, from !== null);
      return;
    }
    // Never overwrite an ephemeral znode in the target, because the znode belongs to a client that has already migrated to the target.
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

  /** Returns true if the target's znode must be left alone. A deleted znode is restored only if a change below it has to be copied. */
  private async isCopied({ path, isNew, isNeeded }: Task, from: Znode): Promise<boolean> {
    const { target, tally } = this.options;
    if (isNew || !tally.isCopied(path, from.fingerprint)) return false;
    return isNeeded !== true || (await target.read(path)) !== null;
  }

  private async checkAdded(path: string, from: Znode, to: Znode): Promise<void> {
    const { target, tally } = this.options;
    const inSource = new Set(from.children);
    for (const name of to.children.filter((each) => !inSource.has(each))) {
      const child = `${path}/${name}`;
      try {
        const added = await target.read(child);
        if (added !== null && added.kind !== 'ephemeral') tally.recordDiverged(child, 'changed');
      } catch (error) {
        if (!(error instanceof ReadDeniedError)) throw error;
        tally.recordDiverged(child, 'unreadable');
      }
      this.options.advance();
    }
  }

  private async checkTarget(path: string, from: Znode): Promise<void> {
    const { target, tally } = this.options;
    const acl = this.options.acl ?? from.acl;
    // The server has replaced an `auth` entry with the caller's identities, so such an ACL cannot be compared.
    const isExpanded = acl.some(({ identity }) => identity.scheme === 'auth');
    try {
      const to = await target.read(path);
      const isSame = to !== null && to.kind !== 'ephemeral' && isSameData(from.data, to.data) && (isExpanded || isSameAcl(acl, to.acl));
      if (!isSame) tally.recordDiverged(path, 'changed');
      if (tally.deletes && to !== null) await this.checkAdded(path, from, to);
    } catch (error) {
      if (!(error instanceof ReadDeniedError)) throw error;
      tally.recordDiverged(path, 'unreadable');
    }
  }

  /**
   * Retries copying a znode after another client wrote to it in the target. If the znode's parent is missing, the retry starts from the
   * parent.
   */
  private retry({ path, isDeep, tries }: Task, outcome: WriteOutcome): void {
    if (tries >= TRIES) {
      throw new OperatorError(
        `cannot write ${absolutePath(this.options.target.root, path)} in the target because it keeps being modified by another client. ${STOP_CLIENT}`,
      );
    }
    const at = outcome === 'missing' ? relativeParentOf(path) : path;
    this.waiting.push({ path: at, isNew: false, isDeep: isDeep || at !== path, isNeeded: outcome === 'missing', tries: tries + 1 });
  }

  private async put(path: string, from: Znode, to: Znode | null): Promise<WriteOutcome> {
    const { source, target, tally } = this.options;
    const acl = this.options.acl ?? from.acl;
    if (acl.some(isMasked)) {
      // The source server has masked the password hash in this ACL. Fail instead of copying the ACL, because no client could authenticate
      // as an identity with a masked hash.
      throw new OperatorError(
        `${source.name} masks part of the ACL of ${absolutePath(source.root, path)}; copying it requires the admin permission (${source.authOption} digest:USER:PASSWORD), ` +
          'or --acl to replace all ACLs',
      );
    }
    if (to === null) {
      const outcome = await target.create(path, { ...from, acl });
      if (outcome === 'done') tally.written++;
      return outcome;
    }
    const outcome = await target.update(path, to, { data: from.data, acl });
    if (outcome === 'unchanged') return 'done';
    tally.written++;
    return outcome;
  }

  /** Deletes a target subtree that does not exist in the source. Returns false if the znode is kept. */
  private async remove(path: string, to: Znode): Promise<boolean> {
    const { target, tally } = this.options;
    // Never delete an ephemeral znode from the target, because the znode belongs to a client that has already migrated to the target.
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
    throw new OperatorError(
      `cannot delete ${absolutePath(target.root, path)} in the target: another client keeps creating children. ${STOP_CLIENT}`,
    );
  }
}
