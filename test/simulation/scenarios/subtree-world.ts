import { MemoryHistory, SUPERUSER } from '@grove/history/testing/memory-history';
import type { SeededRandom } from '@grove/test-kit';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { decodeAnswer, type DecodedResponse } from '@grove/tree/testing/tree-driver';
import { EntryKind, Right, encodeOperation, isWrite, type Acl, type Operation, type Stat } from '@grove/wire';

export interface ZnodeState {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  readonly stat: Stat;
  /** The data, ACL, kind and TTL: everything that a copy preserves, except for the sequence counter. */
  readonly content: string;
}
export type State = ReadonlyMap<string, ZnodeState>;

export const ANN = ['x509:CN=ann', 'ip:10.0.0.1'];
const entry = (rights: number, scheme: string, id: string): Acl => ({ rights, identity: { scheme, id } });
const world = (permissions: number): Acl => entry(permissions, 'world', 'anyone');
const OPEN = [world(Right.all)];
const PUBLIC_ACLS = [
  OPEN,
  OPEN,
  OPEN,
  [world(Right.all), entry(Right.read, 'ip', '10.0.0.2')],
  [world(Right.read)],
  [world(Right.all - Right.admin)],
];
const PRIVATE_ACLS = [
  [entry(Right.all, 'x509', 'CN=ann')],
  [entry(Right.read | Right.admin, 'x509', 'CN=ann'), entry(Right.all, 'digest', 'bob:c2VjcmV0')],
];

export const isPublic = (acl: readonly Acl[]): boolean =>
  acl.some(({ rights, identity }) => identity.scheme === 'world' && (rights & Right.read) !== 0);
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/'));
export const nextNumberOf = ({ cversion, numChildren }: Stat): number => (cversion + numChildren) / 2;

/** A real tree with its real history, and the other clients that write to it. Data that starts with "secret" is never public. */
export class SubtreeWorld {
  readonly history: MemoryHistory;
  /** The numbers of all sequential children so far, with the zxids of their creation, by parent. */
  readonly numbers = new Map<string, { readonly number: number; readonly zxid: number }[]>();
  private readonly session: number;
  private known: State | null = null;
  private names = 0;

  constructor(private readonly random: SeededRandom) {
    this.history = new MemoryHistory(FEATURE_LEVEL_NEWEST);
    this.session = this.history.openSession(SUPERUSER);
  }

  execute(operation: Operation, caller: readonly string[], sessionId = 0): DecodedResponse {
    if (operation.type === 'sync') return { zxid: this.history.zxid, code: 0, message: '', result: { type: 'sync' } };
    if (!isWrite(operation.type)) {
      const [request, out] = [encodeOperation(operation), { code: 0, answer: new Uint8Array(0), rows: 0, watch: null }];
      this.history.tree.read(request, 0, request.length, out, { sessionId, identities: caller });
      // The next read overwrites the buffer.
      return decodeAnswer(out.answer.slice());
    }
    this.history.append([{ kind: EntryKind.command, payload: encodeOperation(operation), caller, sessionId }]);
    const response = decodeAnswer(this.history.answer);
    if (response.code === 0) this.known = null;
    return response;
  }

  /** All znodes except the root and /zookeeper, parents first. */
  get state(): State {
    if (this.known !== null) return this.known;
    const state = new Map<string, ZnodeState>();
    const visit = (parent: string): void => {
      const { result } = this.execute(
        { type: 'getChildren', path: parent || '/', watch: false, withData: true, withStat: true },
        SUPERUSER,
      );
      for (const { name, data: view, noData, stat } of result?.type === 'getChildren' ? (result.entries ?? []).toReversed() : []) {
        const path = `${parent}/${name}`;
        const found = this.execute({ type: 'getAcl', path }, SUPERUSER).result;
        if (path === '/zookeeper' || stat === null || found?.type !== 'getAcl') continue;
        const data = noData === true ? null : view;
        const content = JSON.stringify([data === null ? null : Buffer.from(data).toString(), found.acl, stat.kind, stat.ttlMs]);
        state.set(path, { data, acl: found.acl, stat, content });
        if (stat.numChildren > 0) visit(path);
      }
    };
    visit('');
    return (this.known = state);
  }

  /** Builds a random subtree. */
  grow(root: string, writes: number, hasEphemerals: boolean): void {
    this.create(root, false, OPEN);
    for (let count = 0; count < writes; count += 1) {
      const parent = this.pick(root) ?? root;
      const roll = this.random.next();
      if (roll < 0.4) this.create(`${parent}/n${(this.names += 1)}`, hasEphemerals && this.random.chance(0.1));
      else if (roll < 0.85) this.produce(this.random.chance(0.6) ? parentOf(parent) || root : parent);
      else if (parent !== root) this.write({ type: 'delete', path: parent, version: null });
    }
  }

  /** Makes one random change in a subtree. */
  change(root: string, path = this.pick(root)): void {
    const { random } = this;
    const znode = this.state.get(path ?? '');
    if (path === undefined || znode === undefined) return;
    const roll = random.below(9);
    if (roll === 0) this.create(`${path}/n${(this.names += 1)}`, false);
    else if (roll === 1) this.edit(path);
    else if (roll === 2) this.write({ type: 'delete', path, version: null });
    else if (roll === 3) this.reap();
    else if (roll === 4)
      this.write({ type: 'setAcl', path, acl: random.pick(isPublic(znode.acl) ? PUBLIC_ACLS : PRIVATE_ACLS), aversion: null });
    else if (roll < 7) this.produce(path);
    else if (path !== root) {
      this.write({ type: 'delete', path, version: null, subtree: true });
      if (roll === 7) this.create(path, false);
      // The new znode gets the version of the old one, so that only its czxid differs.
      for (let count = roll === 7 ? znode.stat.version : 0; count > 0; count -= 1) this.edit(path);
    }
  }

  edit(path: string): void {
    this.write({ type: 'setData', path, data: Buffer.from(`v${(this.names += 1)}`), version: null });
  }

  /** Creates a sequential child. */
  produce(parent: string): void {
    const { result, zxid } = this.write({
      type: 'create',
      path: `${parent}/q-`,
      data: Buffer.from('item'),
      kind: 'persistent',
      sequential: true,
    });
    if (result?.type !== 'create') return;
    this.numbers.set(parent, [...(this.numbers.get(parent) ?? []), { number: Number(result.path.slice(-10)), zxid }]);
  }

  write(operation: Operation, sessionId = 0): DecodedResponse {
    return this.execute(operation, SUPERUSER, sessionId);
  }

  private pick(root: string): string | undefined {
    const paths = [...this.state.keys()].filter((path) => path === root || path.startsWith(`${root}/`));
    return paths.length === 0 ? undefined : this.random.pick(paths);
  }

  private create(path: string, isEphemeral: boolean, explicitAcl?: readonly Acl[]): void {
    const { random } = this;
    const acl = explicitAcl ?? random.pick(random.chance(0.25) ? PRIVATE_ACLS : PUBLIC_ACLS);
    const noData = random.chance(0.1);
    const data = Buffer.from(noData || random.chance(0.2) ? '' : `${isPublic(acl) ? 'v' : 'secret'}${(this.names += 1)}`);
    const kind = isEphemeral
      ? 'ephemeral'
      : explicitAcl !== undefined || random.chance(0.85)
        ? 'persistent'
        : random.pick(['container', 'ttl'] as const);
    this.write(
      { type: 'create', path, data, noData, acl, kind, sequential: false, ttlMs: kind === 'ttl' ? 1e9 : 0 },
      isEphemeral ? this.session : 0,
    );
  }

  /** Deletes the containers that the cluster would delete. */
  private reap(): void {
    for (const [path, { stat }] of this.state) {
      if (stat.kind === 'container' && stat.numChildren === 0 && stat.cversion > 0) this.write({ type: 'delete', path, version: null });
    }
  }
}

/** Returns the paths whose znodes were created, deleted, or got other data or another ACL. */
export function changedPaths(before: State, after: State): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((path) => {
    const [old, now] = [before.get(path)?.stat, after.get(path)?.stat];
    return old?.mzxid !== now?.mzxid || old?.aversion !== now?.aversion;
  });
}
