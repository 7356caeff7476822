import { isWithin } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import type { ResolvedPrincipal } from '../policy/principals';
import type { AclEntry } from '../state/acl-table';
import type { TreeState } from '../state/tree-state';
import { Permission } from './access-check';

/** Limit on the memory of the replaced ACLs, and the estimated overhead of an ACL and of each of its entries, in bytes. */
const REPLACED_BYTES_MAX = 4 * 1024 * 1024;
const OBJECT_BYTES = 100;
/** With more ACLs than this, a change of a caller's roles is assumed to matter, because the scan would take too long. */
const SCANNED_ACLS_MAX = 1_000;

/** Null is the open ACL. */
type Entries = readonly AclEntry[] | null;

/** Determines how a change of an ACL, of the policy or of a caller's identities affects what the caller can read. It is not replicated. */
export class AccessChanges {
  /** The ACLs that the most recent setACL entries replaced, by zxid, oldest first. */
  private readonly replaced = new Map<number, { readonly entries: Entries; readonly bytes: number }>();
  private replacedBytes = 0;
  private named: { readonly zxid: number; readonly identities: ReadonlySet<string> } | null = null;

  constructor(private readonly state: TreeState) {}

  onAclReplaced(zxid: number, acl: number): void {
    const { acls } = this.state.store;
    const entries = acl === 0 ? null : acls.entries(acl);
    const bytes = OBJECT_BYTES + (entries === null ? 0 : acls.length(acl) + OBJECT_BYTES * entries.length);
    this.replaced.set(zxid, { entries, bytes });
    this.replacedBytes += bytes;
    if (this.replacedBytes <= REPLACED_BYTES_MAX) return;
    for (const [oldest, old] of this.replaced) {
      if (this.replacedBytes <= REPLACED_BYTES_MAX / 2) break;
      this.replaced.delete(oldest);
      this.replacedBytes -= old.bytes;
    }
  }

  /** Returns true if the ACL that the entry at `zxid` replaced grants READ to the principal, or undefined if that ACL is unknown. */
  couldRead(zxid: number, principal: ResolvedPrincipal): boolean | undefined {
    const replaced = this.replaced.get(zxid);
    return replaced === undefined ? undefined : grantsRead(replaced.entries, principal);
  }

  /** Returns the paths below `root` at which the policy's READ permission differs from that of the parent. */
  boundaries({ grants }: ResolvedPrincipal, root: string): string[] {
    return grants?.readBoundaries.filter((path) => path !== root && isWithin(path, root)) ?? [];
  }

  /**
   * Returns the subtrees within `root` in which two principals can read different znodes. `isGain` is true if `after` can read everything
   * in the subtree that `before` could, except in the nested subtrees that are also returned.
   */
  changedPaths(before: ResolvedPrincipal, after: ResolvedPrincipal, root: string): { path: string; isGain: boolean }[] {
    if (!this.aclsAgree(before, after)) return [{ path: root, isGain: false }];
    const paths = new Set([root, ...this.boundaries(before, root), ...this.boundaries(after, root)]);
    return [...paths].flatMap((path) =>
      policyReads(before, path) === policyReads(after, path) ? [] : { path, isGain: policyReads(after, path) },
    );
  }

  /** Returns true if the principals differ only in roles that no ACL names. */
  private aclsAgree({ identities: a }: ResolvedPrincipal, { identities: b }: ResolvedPrincipal): boolean {
    const different = [...a.filter((identity) => !b.includes(identity)), ...b.filter((identity) => !a.includes(identity))];
    return different.every((identity) => identity.startsWith('role:') && this.namedIdentities()?.has(identity) === false);
  }

  /** Returns the identities in all known ACLs, or null if there are too many ACLs. One scan serves all callers of a changed role. */
  private namedIdentities(): ReadonlySet<string> | null {
    const { replaced } = this;
    const { appliedZxid: zxid, store } = this.state;
    if (store.acls.limit + replaced.size > SCANNED_ACLS_MAX) return null;
    if (this.named?.zxid !== zxid) {
      const known = [...replaced.values()].map(({ entries }) => entries ?? []);
      for (let acl = 1; acl < store.acls.limit; acl += 1) if (store.acls.has(acl)) known.push(store.acls.entries(acl));
      this.named = { zxid, identities: new Set(known.flat().map(({ identity }) => identity)) };
    }
    return this.named.identities;
  }
}

function grantsRead(entries: Entries, { isSuperuser, identitySet }: ResolvedPrincipal): boolean {
  return entries === null || isSuperuser || entries.some((entry) => (entry.rights & Permission.read) !== 0 && identitySet.matches(entry));
}

function policyReads({ grants }: ResolvedPrincipal, path: string): boolean {
  const bytes = utf8Bytes(path);
  return grants === null || (grants.at(bytes, 0, bytes.length) & Permission.read) !== 0;
}
