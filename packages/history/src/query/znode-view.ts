import { quotaZnodeOf, redactAcl, redactPolicy } from '@grove/tree';
import { POLICY_PATH } from '@grove/access-policy';
import { Right, type Acl, type PastZnode, type Stat } from '@grove/wire';
import type { QueryState } from './query-state';
import type { ValueLoader } from './value-loader';
import { Flag, Word } from './znode-states';

const NO_BYTES = new Uint8Array(0);
const NO_ACL: readonly Acl[] = [];

/** The recipient of a result. A restore runs inside the replica, and needs credential hashes and true sequence counters. */
export type Audience = 'client' | 'restore';

/** Returns true if the policy and the znode's ACLs all grant a permission. Returns false for the state 0. */
export function isGranted(query: QueryState, state: number, right: typeof Right.read | typeof Right.admin): boolean {
  const { access, paths, states } = query;
  if (state === 0 || !query.aclsGrant(state, right)) return false;
  if (!access.isRestricted) return true;
  const path = paths.bytesOf(states.word(state, Word.path));
  return access.policyGrants(path, 0, path.length, right);
}

/** Returns the state if the caller may read it, and otherwise 0. */
export function ifReadable(query: QueryState, state: number): number {
  return isGranted(query, state, Right.read) ? state : 0;
}

/** Returns true for the `zookeeper_stats` znode of a quota. The tree rewrites its data without a change record, so the data is unknown. */
export function holdsQuotaUsage({ paths }: QueryState, path: number): boolean {
  return quotaZnodeOf(paths.bytesOf(path), 0, paths.lengthOf(path))?.kind === 'stats';
}

/** Turns states into what the caller may see of them. */
export class ZnodeView {
  private lastAcl = -1;
  private lastEntries = NO_ACL;

  constructor(
    private readonly query: QueryState,
    private readonly values: ValueLoader,
    private readonly audience: Audience,
    private readonly withData: boolean,
  ) {}

  /** If the caller may read the state, its Stat must be complete and, if data is wanted, it must be in the loader's current run. */
  znodeOf(state: number, path: string): PastZnode {
    const { query } = this;
    const { states } = query;
    if (!isGranted(query, state, Right.read)) return { path, data: NO_BYTES, noData: false, stat: null, acl: NO_ACL };
    const stat = this.statOf(state, path);
    const acl = this.aclOf(states.word(state, Word.acl));
    if (holdsQuotaUsage(query, states.word(state, Word.path))) {
      return { path, data: NO_BYTES, noData: this.withData, stat: { ...stat, dataLength: 0 }, acl };
    }
    if (!this.withData) return { path, data: NO_BYTES, noData: false, stat, acl };
    const data = this.values.dataOf(state);
    const isRedacted = path === POLICY_PATH && this.audience === 'client';
    return { path, data: isRedacted ? redactPolicy(data) : data, noData: states.hasFlag(state, Flag.noData), stat, acl };
  }

  /** Like `znodeOf`, but returns null if the znode does not exist. */
  optionalZnodeOf(state: number, path: string): PastZnode | null {
    return state === 0 ? null : this.znodeOf(state, path);
  }

  /** As in live reads, the Stat reveals nothing about children that the policy hides. */
  private statOf(state: number, path: string): Stat {
    const { access, states } = this.query;
    const stat = states.statOf(state);
    if (this.audience === 'restore' || !access.hidesChildrenOf(path)) return stat;
    const numChildren = stat.numChildren - states.word(state, Word.hiddenChildren);
    return { ...stat, numChildren, cversion: numChildren, pzxid: stat.czxid };
  }

  private aclOf(acl: number): readonly Acl[] {
    if (acl !== this.lastAcl) {
      const entries = this.query.access.aclEntries(acl);
      this.lastEntries = this.audience === 'client' ? redactAcl(entries) : entries;
      this.lastAcl = acl;
    }
    return this.lastEntries;
  }
}
