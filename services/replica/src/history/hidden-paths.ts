import type { HistoryAccess } from '@grove/engine';
import { PastAccess } from '@grove/tree';
import { SubtreeFlag } from '@grove/tree/dist/policy/grants';
import { Right } from '@grove/wire';

/** Returns true if the access policy denies the caller READ on a path or below it, whether or not such a znode exists. */
export function mayHideUnder(path: string, { identities, policy }: HistoryAccess['view']): boolean {
  if (policy === null || !path.startsWith('/')) return false;
  const access = new PastAccess(identities, policy);
  const bytes = Buffer.from(path);
  const has = (bit: number): boolean => access.policyGrants(bytes, 0, bytes.length, bit);
  return access.isRestricted && (!has(Right.read) || has(SubtreeFlag.hiddenBelow));
}
