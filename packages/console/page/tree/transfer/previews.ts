import { isWithin } from '../../tree-relations';
import { callInOrder } from '../in-order';
import type { Notice } from './apply-plan';
import { checkDeletable, type MoveSource } from './delete-moved';
import { isRestrictedByPolicy, readSubtree, type AclReader, type Subtree } from './read-subtree';
import type { Task } from './task';
import { planWrites, type WritePlan } from './write-plan';

/** Everything that a copy, move or import will do. Making a preview changes nothing. */
export interface Preview {
  readonly plan: WritePlan;
  /** The subtree to delete, for a move. */
  readonly source: MoveSource | null;
  /** True if the user must agree to write into an existing destination. */
  readonly needsConsent: boolean;
  readonly notices: readonly Notice[];
}

export interface CopyRequest {
  readonly source: string;
  readonly destination: string;
  readonly isMove: boolean;
  readonly keepsAcls: boolean;
}

export const openAclNotice: Notice = { text: 'New znodes get the default ACL, which gives everyone all permissions.', isWarning: true };

export async function previewCopy({ source, destination, isMove, keepsAcls }: CopyRequest, acls: AclReader, task: Task): Promise<Preview> {
  if (isMove) await checkDeletable(source);
  const subtree = await readSubtree(source, keepsAcls ? acls : null, task);
  const [ephemeral] = subtree.ephemerals;
  if (isMove && ephemeral !== undefined)
    throw new Error(`${ephemeral} is ephemeral and belongs to a session, so it cannot be moved. Stop its client, or delete the znode.`);
  const plan = await planWrites(subtree.records, destination, acls, task);
  const notices = [
    ...(isMove ? [] : await omissionsOf(subtree, task)),
    { text: 'The quotas of these znodes do not apply to the destination', paths: await quotaPathsIn(source, task) },
    ...(keepsAcls ? [] : [openAclNotice]),
  ];
  return {
    plan,
    source: isMove ? { path: source, records: subtree.records } : null,
    needsConsent: plan.steps[0]?.action !== 'create',
    notices,
  };
}

/** Describes what a copy or an export of the subtree lacks. */
export async function omissionsOf({ ephemerals }: Subtree, { signal }: Task): Promise<readonly Notice[]> {
  const hidden = {
    text: 'The result may be incomplete, because the access policy can hide znodes from you. A superuser sees all znodes.',
    isWarning: true,
  };
  return [{ text: 'Ephemeral znodes are skipped', paths: ephemerals }, ...((await isRestrictedByPolicy(signal)) ? [hidden] : [])];
}

interface QuotaList {
  readonly quotas?: readonly { readonly path: string }[];
  readonly zxid?: string;
}

async function quotaPathsIn(root: string, { signal }: Task): Promise<readonly string[]> {
  // Listing quotas needs a permission that copying does not.
  const { quotas = [] } = await callInOrder<QuotaList>('ListQuotas', { path: root }, signal).catch((): QuotaList => ({}));
  return quotas.map(({ path }) => path).filter((path) => isWithin(path, root));
}
