import { POLICY_PATH } from '@grove/access-policy';
import { Right } from '@grove/wire';
import { RowCache } from '../memory/row-cache';
import { utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { ADMIN, Policy } from './policy';
import { Principals } from './principals';

const PATH = utf8Bytes(POLICY_PATH);
/** Error message for a policy change inside a multi. Such a change is not allowed, because it could not be rolled back. */

/**
 * The current access policy, parsed from the data of the policy znode. Because the policy is stored as znode data, snapshots, backups and
 * the state checksum need no special support for it.
 */
export class PolicyZnode {
  /** Row of the policy znode, or 0 if there is no policy. */
  row = 0;
  policy: Policy | null = null;
  principals = new Principals(null);
  /** The principals before the last change of the policy, or null if that change precedes the loaded snapshot. */
  previousPrincipals: Principals | null = null;

  /** @throws Error if the stored policy is invalid, because running without it would disable access control. */
  constructor(private readonly store: ZnodeStore) {
    const { columns, arena, acls } = store;
    const row = store.rowOf(PATH);
    const acl = row === 0 ? 0 : columns.get(row, Field.acl);
    const entries = acl === 0 ? [] : acls.entries(acl);
    if (entries.length !== 1 || entries[0]?.identity !== ADMIN || entries[0].rights !== Right.all) return;
    const dataRef = columns.get(row, Field.dataRef) >>> 0;
    const start = arena.offsetOf(dataRef);
    const data = arena.bytesOf(dataRef).subarray(start, start + columns.get(row, Field.dataLength));
    const policy = Policy.of(data, columns.getNumber(row, NumberField.mzxid));
    if (typeof policy === 'string') throw new Error(`the stored access policy is invalid: ${policy}`);
    this.set(row, policy);
    this.previousPrincipals = null;
  }

  set(row: number, policy: Policy | null): void {
    this.row = row;
    this.store.ruleMatchCache = policy === null ? null : new RowCache();
    this.policy = policy;
    this.previousPrincipals = this.principals;
    this.principals = new Principals(policy);
  }
}

export function isPolicyPath(bytes: Uint8Array, start: number, end: number): boolean {
  return end - start === PATH.length && PATH.every((byte, at) => bytes[start + at] === byte);
}
