import type { HistoryAccess } from '@grove/engine';
import { PastAccess } from '@grove/tree';
import { Right } from '@grove/wire';
import { decodePolicy } from '@grove/access-policy';

/**
 * Returns true if the access policy denies the caller READ on a path or below it, whether or not such a znode exists. The built-in rules
 * below the path do not count, because they hide only Grove's own znodes.
 */
export function mayHideUnder(path: string, { identities, policy }: HistoryAccess['view']): boolean {
  if (policy === null || !path.startsWith('/')) return false;
  const access = new PastAccess(identities, policy);
  const document = decodePolicy(policy);
  const rulePaths = typeof document === 'string' ? [] : document.rules.map((rule) => rule.path);
  return [path, ...rulePaths.filter((each) => each.startsWith(path === '/' ? path : `${path}/`))]
    .map((each) => Buffer.from(each))
    .some((bytes) => !access.policyGrants(bytes, 0, bytes.length, Right.read));
}
