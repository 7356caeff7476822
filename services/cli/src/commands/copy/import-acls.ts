import {
  ErrorCode,
  SubtreeError,
  grants,
  isOpen,
  isSameAcl,
  isTemporaryAcl,
  planStep,
  type Cluster,
  type Step,
  type Znode,
} from '@grove/subtree';
import { METADATA_FILE } from '@grove/subtree/export-layout';
import { Right, parentOf, type Acl } from '@grove/wire';
import { isMasked } from '@grove/wire/client/rights';
import type { Scan } from '../../files/scan-directory';
import type { Surplus } from './surplus-znodes';

/** Chooses the ACLs of an import, so that data that was private in an export, or under another name, does not become public. */
export class ImportAcls {
  private readonly children = new Map<string, number>();

  /** @param recorded The ACLs of an export, by znode path. */
  constructor(
    private readonly cluster: Cluster,
    private readonly recorded: ReadonlyMap<string, readonly Acl[]>,
    private readonly missing: Scan['missing'],
    paths: Iterable<string>,
  ) {
    for (const path of paths) if (path !== '/') this.children.set(parentOf(path), (this.children.get(parentOf(path)) ?? 0) + 1);
  }

  /** Returns the znode to compare with the cluster. */
  withRecordedAcl(znode: Znode): Znode {
    return this.withAcl(znode, this.recorded.get(znode.path));
  }

  /**
   * Completes the step for such a znode. An existing znode keeps its ACL. A new one that the export lacks gets the ACL of `original`, of
   * which it is the new name, or else that of its nearest exported ancestor.
   */
  async settle(step: Step, original: Surplus | undefined): Promise<Step> {
    const { path, znode, existing } = step;
    const isPublic = (acl: readonly Acl[]): boolean => grants(acl, [], Right.read);
    if (existing !== null) {
      if (znode.acl === undefined || isTemporaryAcl(existing.acl)) return step;
      const kept = planStep({ ...znode, acl: undefined }, { ...existing, aclDiffers: false }, 'data');
      if (isPublic(znode.acl) || !isPublic(existing.acl)) return kept;
      const remedy = `restrict it with \`grove acl set\`, or change its entry in ${METADATA_FILE}`;
      throw new SubtreeError(ErrorCode.NODEEXISTS, path, `everybody may read it, but it was private in the export; ${remedy}`);
    }
    let acl = this.recorded.get(path) ?? (original && (await this.cluster.aclOf(original.path, original.stat)));
    if (acl === null || acl === 'changed')
      throw new SubtreeError(ErrorCode.BADVERSION, original?.path ?? path, 'another client has changed it; run the command again');
    for (let ancestor = path; acl === undefined && ancestor !== '/';) acl = this.recorded.get((ancestor = parentOf(ancestor)));
    const other = this.recorded.has(path) ? undefined : this.missing.find((each) => !isSameAcl(each.acl, acl ?? []));
    if (other !== undefined) {
      const remedy = `in ${other.metadataFile}, rename that entry, or delete it if you have deleted the file`;
      throw new SubtreeError(
        ErrorCode.INVALIDACL,
        path,
        `it may be the private ${other.name}, which is missing from the export; ${remedy}`,
      );
    }
    if (acl?.some(isMasked) === true) {
      const remedy = `export with the admin permission, or give it an ACL in ${METADATA_FILE}`;
      throw new SubtreeError(ErrorCode.INVALIDACL, path, `the password hashes of its ACL are masked; ${remedy}`);
    }
    if (acl === undefined) return step;
    const isWritable = znode.isEmptyFile === true && grants(acl, await this.cluster.caller(), Right.write);
    return { ...step, znode: { ...this.withAcl(znode, acl), isWritable } };
  }

  private withAcl(znode: Znode, acl: readonly Acl[] | undefined): Znode {
    return acl === undefined || isOpen(acl) ? znode : { ...znode, acl, children: this.children.get(znode.path) ?? 0 };
  }
}
