import { ErrorCode, GroveError, Right, type Acl } from '@grove/typescript';
import { commonAcl, isSameAcl, isSameData } from '@grove/subtree';
import { OperatorError } from '../operator-error';
import { deniedError, readFrom, relativeParentOf, type CopySide, type WriteOutcome, type Znode } from './side';
import type { TemporaryAccess } from './temporary-access';

/** The result of a write that the target has permitted. */
export type PermittedOutcome = Exclude<WriteOutcome, 'denied'>;

/** Errors after which a write has certainly not been applied. */
const REJECTIONS: readonly number[] = [
  ErrorCode.DATATOOLARGE,
  ErrorCode.QUOTAEXCEEDED,
  ErrorCode.INVALIDACL,
  ErrorCode.BADARGUMENTS,
  ErrorCode.NOTREADONLY,
];

/** Reads and writes the target of a copy, and uses `TemporaryAccess` where an ACL would forbid a write. Throws if that is not possible. */
export class TargetWriter {
  /** The calls of `unlock` in progress. All children of a znode are denied at about the same time, and share one call. */
  private readonly unlocking = new Map<string, Promise<void>>();

  constructor(
    private readonly side: CopySide,
    private readonly access: TemporaryAccess,
  ) {}

  get root(): string {
    return this.side.root;
  }

  isReserved(path: string): boolean {
    return this.side.isReserved(path);
  }

  count(path: string): Promise<number | null> {
    return this.side.count(path);
  }

  /** Returns a znode with the ACL that it will have after the copy. */
  async read(path: string): Promise<Znode | null> {
    const znode = await readFrom('target', this.side, path);
    return znode === null ? null : { ...znode, acl: this.access.strip(znode.acl) };
  }

  async create(path: string, znode: Znode): Promise<PermittedOutcome> {
    const { side } = this;
    const mayCreateParents = path !== '' || (await side.makeParents());
    const undo = this.access.checkpoint(path);
    const acl = await this.access.extend(side, path, znode.acl, znode.children.length > 0 ? Right.create : 0);
    const outcome = await this.write('create', path, ownParentOf(path), () => side.create(path, { ...znode, acl })).catch(
      (error: unknown) => {
        if (error instanceof OperatorError || (error instanceof GroveError && REJECTIONS.includes(error.code))) undo();
        throw error;
      },
    );
    if (outcome === 'missing') undo();
    if (outcome === 'missing' && !mayCreateParents) throw deniedError(side, 'create the parent of', path);
    return outcome;
  }

  /** Changes the data and the ACL of the znode `old`, where they differ. Returns `unchanged` if neither does. */
  async update(path: string, old: Znode, { data, acl }: Pick<Znode, 'data' | 'acl'>): Promise<PermittedOutcome | 'unchanged'> {
    const setData = (): Promise<PermittedOutcome> => this.write('set the data of', path, path, () => this.side.setData(path, data));
    const hasSameData = isSameData(data, old.data);
    if (isSameAcl(acl, old.acl)) return hasSameData ? 'unchanged' : setData();
    let outcome: PermittedOutcome = hasSameData ? 'done' : await this.setAcl(path, commonAcl(old.acl, acl));
    if (!hasSameData && outcome === 'done') outcome = await setData();
    return outcome === 'done' ? this.setAcl(path, acl) : outcome;
  }

  async delete(path: string): Promise<PermittedOutcome> {
    const outcome = await this.write('delete', path, ownParentOf(path), () => this.side.delete(path));
    if (outcome !== 'hasChildren') this.access.forget(path);
    return outcome;
  }

  async raise(path: string, by: number): Promise<number | 'missing' | 'refused'> {
    const raised = await this.side.raise(path, by);
    if (raised !== 'refused') return raised;
    await this.unlock(path);
    return this.side.raise(path, by);
  }

  private async setAcl(path: string, acl: readonly Acl[]): Promise<PermittedOutcome> {
    const undo = this.access.checkpoint(path);
    const outcome = await this.side.setAcl(path, await this.access.extend(this.side, path, acl));
    if (outcome !== 'denied') return outcome;
    undo();
    throw deniedError(this.side, 'set the ACL of', path);
  }

  /** @param guard The znode whose ACL decides whether the write is permitted, or null if that ACL must not be extended. */
  private async write(action: string, path: string, guard: string | null, send: () => Promise<WriteOutcome>): Promise<PermittedOutcome> {
    let outcome = await send();
    if (outcome === 'denied' && guard !== null) {
      await this.unlock(guard);
      outcome = await send();
    }
    if (outcome === 'denied') throw deniedError(this.side, action, path);
    return outcome;
  }

  /** Tries to extend the ACL of a znode that existed before this run, which requires the admin permission. */
  private unlock(path: string): Promise<void> {
    return this.unlocking.getOrInsertComputed(path, () => this.extendAcl(path).finally(() => this.unlocking.delete(path)));
  }

  private async extendAcl(path: string): Promise<void> {
    const { side, access } = this;
    const acl = (await readFrom('target', side, path))?.acl;
    if (acl === undefined || access.suffices(acl) || access.strip(acl).length < acl.length) return;
    const undo = access.checkpoint(path);
    if ((await side.setAcl(path, await access.extend(side, path, acl))) !== 'done') undo();
  }
}

/** Returns the parent of a znode, or null if the parent is outside the copied subtree. */
function ownParentOf(path: string): string | null {
  return path === '' ? null : relativeParentOf(path);
}
