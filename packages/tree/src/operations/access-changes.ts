import { isWithin } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import type { ResolvedPrincipal } from '../policy/principals';
import type { AclEntry, AclTable } from '../state/acl-table';
import { Permission } from './access-check';

/** Limit on the memory of the replaced ACLs, and the estimated overhead of an ACL and of each of its entries, in bytes. */
const REPLACED_BYTES_MAX = 4 * 1024 * 1024;
const OBJECT_BYTES = 100;
/** With more ACLs than this, a change of a caller's identities is assumed to matter, because the comparison would take too long. */
const COMPARED_ACLS_MAX = 1_000;

/** Null is the open ACL. */
type Entries = readonly AclEntry[] | null;

/** Determines how a change of an ACL, of the policy or of a caller's identities affects what the caller can read. It is not replicated. */
export class AccessChanges {
  /** The ACLs that the most recent setACL entries replaced, by zxid, oldest first. */
  private readonly replaced = new Map<number, { readonly entries: Entries; readonly bytes: number }>();
  private replacedBytes = 0;

  constructor(private readonly acls: AclTable) {}

  onAclReplaced(zxid: number, acl: number): void {
    const entries = acl === 0 ? null : this.acls.entries(acl);
    const bytes = OBJECT_BYTES + (entries === null ? 0 : this.acls.length(acl) + OBJECT_BYTES * entries.length);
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

  /** Returns true if every known ACL grants READ either to both principals or to neither. */
  private aclsAgree(a: ResolvedPrincipal, b: ResolvedPrincipal): boolean {
    if (a.identities.length === b.identities.length && a.identities.every((identity) => b.identities.includes(identity))) return true;
    const { acls, replaced } = this;
    if (acls.limit + replaced.size > COMPARED_ACLS_MAX) return false;
    const known = [...replaced.values()].map(({ entries }) => entries);
    for (let acl = 1; acl < acls.limit; acl += 1) if (acls.has(acl)) known.push(acls.entries(acl));
    return known.every((entries) => grantsRead(entries, a) === grantsRead(entries, b));
  }
}

function grantsRead(entries: Entries, { isSuperuser, identitySet }: ResolvedPrincipal): boolean {
  return entries === null || isSuperuser || entries.some((entry) => (entry.rights & Permission.read) !== 0 && identitySet.matches(entry));
}

function policyReads({ grants }: ResolvedPrincipal, path: string): boolean {
  const bytes = utf8Bytes(path);
  return grants === null || (grants.at(bytes, 0, bytes.length) & Permission.read) !== 0;
}
