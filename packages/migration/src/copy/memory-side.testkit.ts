import { Right, digestIdentity, type Acl, type Identity, type NodeKind } from '@grove/typescript';
import { isSameIdentity } from '@grove/subtree';
import type { CredentialStore } from './credential-file';
import {
  COUNTER_MODULUS,
  SessionLostError,
  readDeniedError,
  relativeParentOf,
  type CopySide,
  type OpenSide,
  type WriteOutcome,
  type Znode,
} from './side';

export const openAcl: readonly Acl[] = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];

export function memoryCredentials(stored = new Map<string, string>()): CredentialStore {
  return {
    load: (target) => stored.get(target) ?? null,
    save: (target, credential) => void stored.set(target, credential),
    remove: (target) => void stored.delete(target),
  };
}

interface Stored {
  kind: NodeKind;
  data: string | null;
  acl: readonly Acl[];
  /** The zxid of the last change. */
  zxid: number;
}

/**
 * An in-memory tree that stands in for ZooKeeper or Grove. Responses arrive in the next event loop iteration. The root's path is the empty
 * string.
 */
export class MemoryTree {
  readonly znodes = new Map<string, Stored>();
  readonly writes: string[] = [];
  /** Sequence counters: the number of children ever created, by parent. */
  readonly counts = new Map<string, number>();
  /** A log with one entry for each time that a sequence counter was raised. */
  readonly raised: string[] = [];
  hasWatches = true;
  /** The identities of a new session. Writes are checked against the ACLs unless this list has the superuser's. */
  identities: readonly Identity[] = [{ scheme: 'super', id: '' }];
  /** Simulates an access policy that applies to the caller, and that grants or denies the admin permission. */
  policy: { readonly grantsAdmin: boolean } | null = null;
  /** Paths that sessions may not read. */
  readonly unreadable = new Set<string>();
  opened = 0;
  /** Maximum amount by which one call raises a sequence counter. 0 simulates a permission error. */
  raisesAtOnce = 1_000;
  zxid = 0;
  /** Called before each read, with its path. */
  beforeRead: (path: string) => void = () => undefined;
  /** Called before each write that the copier makes to this tree. */
  beforeWrite: (path: string) => void = () => undefined;
  private readonly sessions = new Set<MemorySide>();

  constructor(paths: Readonly<Record<string, string>> = {}) {
    for (const [path, data] of Object.entries(paths)) this.create(path, data);
  }

  create(path: string, data: string | null = '', kind: NodeKind = 'persistent', acl = openAcl): void {
    this.znodes.set(path, { kind, data, acl, zxid: ++this.zxid });
    if (path !== '') this.counts.set(relativeParentOf(path), this.countOf(relativeParentOf(path)) + 1);
    this.notify(path);
  }

  countOf(path: string): number {
    return this.counts.get(path) ?? 0;
  }

  set(path: string, data: string | null): void {
    Object.assign(this.at(path), { data, zxid: ++this.zxid });
    this.notify(path);
  }

  setAcl(path: string, acl: readonly Acl[]): void {
    Object.assign(this.at(path), { acl, zxid: ++this.zxid });
  }

  /** Deletes a subtree, children first. */
  delete(path: string): void {
    for (const name of this.childrenOf(path)) this.delete(`${path}/${name}`);
    this.znodes.delete(path);
    this.counts.delete(path);
    this.zxid++;
    this.notify(path);
  }

  childrenOf(path: string): string[] {
    return [...this.znodes.keys()]
      .filter((each) => each !== '' && relativeParentOf(each) === path)
      .map((each) => each.slice(path.length + 1));
  }

  /** The data of each znode by path, annotated with the znode's kind and ACL if they are not the defaults. */
  get contents(): Record<string, string> {
    return Object.fromEntries(
      [...this.znodes]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([path, { kind, data, acl }]) => {
          const list = acl === openAcl ? '' : ` ${acl.map(({ identity }) => `${identity.scheme}:${identity.id}`).join(',')}`;
          return [path, `${kind === 'persistent' ? '' : `${kind}: `}${data}${list}`];
        }),
    );
  }

  readonly open: OpenSide = () => {
    this.opened++;
    const side = new MemorySide(this);
    this.sessions.add(side);
    return Promise.resolve(side);
  };

  /** Simulates the loss of all sessions. */
  lose(): void {
    for (const side of this.sessions) side.lose();
    this.sessions.clear();
  }

  private at(path: string): Stored {
    const found = this.znodes.get(path);
    if (found === undefined) throw new Error(`no ${path}`);
    return found;
  }

  private notify(path: string): void {
    for (const side of this.sessions) side.onChange(path);
  }
}

function masked({ rights, identity: { scheme, id } }: Acl): Acl {
  return { rights, identity: { scheme, id: scheme === 'digest' ? id.replace(/:[^:]*$/, ':x') : id } };
}

class MemorySide implements CopySide {
  readonly name = 'the tree';
  readonly authOption = '--auth';
  readonly root = '/app';
  readonly location = 'memory';
  private readonly added: Identity[] = [];
  onChange: (path: string) => void = () => undefined;
  private onLost: (lost: SessionLostError) => void = () => undefined;
  private lost: SessionLostError | null = null;

  constructor(private readonly tree: MemoryTree) {}

  lose(): void {
    this.lost = new SessionLostError('lost');
    this.onChange = () => undefined;
    this.onLost(this.lost);
  }

  identities(): Promise<readonly Identity[]> {
    return Promise.resolve(this.tree.identities);
  }

  isRestricted(): Promise<boolean> {
    return Promise.resolve(this.tree.policy !== null);
  }

  addDigest(credential: string): Promise<void> {
    const colon = credential.indexOf(':');
    this.added.push(digestIdentity(credential.slice(0, colon), credential.slice(colon + 1)));
    return this.respond();
  }

  async read(path: string): Promise<Znode | null> {
    this.tree.beforeRead(path);
    const { tree } = this;
    if (tree.unreadable.has(path)) throw readDeniedError(this, path);
    const found = tree.znodes.get(path);
    const znode =
      found === undefined
        ? null
        : {
            kind: found.kind,
            ttlMs: 0,
            data: found.data === null ? null : Buffer.from(found.data),
            acl: tree.policy?.grantsAdmin === false ? found.acl.map(masked) : found.acl,
            fingerprint: String(found.zxid),
            count: tree.countOf(path),
            children: tree.childrenOf(path).filter((name) => !this.isReserved(`${path}/${name}`)),
          };
    await this.respond();
    return znode;
  }

  create(path: string, { kind, data, acl }: Znode): Promise<WriteOutcome> {
    return this.write(`create ${path}`, path, () => {
      if (path !== '' && !this.tree.znodes.has(relativeParentOf(path))) return 'missing';
      if (!this.may(Right.create, relativeParentOf(path))) return 'denied';
      if (this.tree.znodes.has(path)) return 'exists';
      this.tree.create(path, data === null ? null : Buffer.from(data).toString(), kind, acl);
      return 'done';
    });
  }

  setData(path: string, data: Uint8Array | null): Promise<WriteOutcome> {
    return this.write(`set ${path}`, path, () => {
      if (!this.tree.znodes.has(path)) return 'missing';
      if (!this.may(Right.write, path)) return 'denied';
      this.tree.set(path, data === null ? null : Buffer.from(data).toString());
      return 'done';
    });
  }

  setAcl(path: string, acl: readonly Acl[]): Promise<WriteOutcome> {
    return this.write(`setAcl ${path}`, path, () => {
      if (this.tree.policy?.grantsAdmin === false) return 'denied';
      if (!this.tree.znodes.has(path)) return 'missing';
      if (!this.may(Right.admin, path)) return 'denied';
      this.tree.setAcl(path, acl);
      return 'done';
    });
  }

  delete(path: string): Promise<WriteOutcome> {
    return this.write(`delete ${path}`, path, () => {
      if (!this.tree.znodes.has(path)) return 'missing';
      if (!this.may(Right.delete, relativeParentOf(path))) return 'denied';
      if (this.tree.childrenOf(path).length > 0) return 'hasChildren';
      this.tree.delete(path);
      return 'done';
    });
  }

  async count(path: string): Promise<number | null> {
    const found = this.tree.znodes.get(path);
    const count = found === undefined || found.kind === 'ephemeral' ? null : this.tree.countOf(path);
    await this.respond();
    return count;
  }

  async raise(path: string, by: number): Promise<number | 'missing' | 'refused'> {
    if (this.lost !== null) throw this.lost;
    const count = Math.min(by, this.tree.raisesAtOnce);
    if (this.tree.raisesAtOnce === 0 || !this.may(Right.create, path) || !this.may(Right.delete, path)) return 'refused';
    this.tree.counts.set(path, (this.tree.countOf(path) + count) % COUNTER_MODULUS);
    this.tree.raised.push(`${path} by ${count}`);
    await this.respond();
    return count;
  }

  makeParents(): Promise<boolean> {
    return Promise.resolve(true);
  }

  async watch(onChange: (path: string) => void, onLost: (lost: SessionLostError) => void): Promise<boolean> {
    this.onLost = onLost;
    if (this.tree.hasWatches) this.onChange = onChange;
    await this.respond();
    return this.tree.hasWatches;
  }

  async sync(): Promise<string> {
    await this.respond();
    return String(this.tree.zxid);
  }

  isReserved(path: string): boolean {
    return path === '/zookeeper';
  }

  close(): Promise<void> {
    this.lost = new SessionLostError('closed');
    return Promise.resolve();
  }

  private may(right: number, path: string): boolean {
    const own = [...this.tree.identities, ...this.added];
    const isOwn = (identity: Identity): boolean => identity.scheme === 'world' || own.some((each) => isSameIdentity(each, identity));
    const acl = this.tree.znodes.get(path)?.acl ?? openAcl;
    return own.some(({ scheme }) => scheme === 'super') || acl.some(({ rights, identity }) => (rights & right) !== 0 && isOwn(identity));
  }

  private async write(operation: string, path: string, change: () => WriteOutcome): Promise<WriteOutcome> {
    this.tree.beforeWrite(path);
    if (this.lost !== null) throw this.lost;
    const outcome = change();
    if (outcome === 'done') this.tree.writes.push(operation);
    await this.respond();
    return outcome;
  }

  private async respond(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    if (this.lost !== null) throw this.lost;
  }
}
