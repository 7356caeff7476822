import { posix } from 'node:path';
import type { HistoryAccess } from '@grove/engine';
import { PastAccess } from '@grove/tree';
import { RULE_DEPTH_MAX, RULE_PATH_LENGTH_MAX, bitsOf, decodePolicy } from '@grove/access-policy';
import { Right, isWithin } from '@grove/wire';

/**
 * Returns the permissions that a rule denies in `source`, and that its subject could have on a copy at `destination`. Every grant counts,
 * because a caller can have several identities. What the caller may not read is not copied, so its rules neither count nor are revealed.
 */
export function liftedDenials(source: string, destination: string, view: Pick<HistoryAccess['view'], 'identities' | 'policy'>): number {
  const document = view.policy === null ? '' : decodePolicy(view.policy);
  if (typeof document === 'string' || !source.startsWith('/') || !destination.startsWith('/')) return 0;
  const access = new PastAccess(view.identities, view.policy);
  const mayRead = (path: string): boolean => access.policyGrants(Buffer.from(path), 0, Buffer.byteLength(path), Right.read);
  if (!mayRead(source)) return 0;
  // The keys of `denied` are an identity and a path. `grantedBelow` includes the path itself.
  const [denied, granted, grantedBelow] = [new Map<string, number>(), new Map<string, number>(), new Map<string, number>()];
  const add = (to: Map<string, number>, key: string, bits: number): unknown => to.set(key, (to.get(key) ?? 0) | bits);
  for (const { who, path, allow, deny } of document.rules) {
    add(denied, `${who}\n${path}`, bitsOf(deny));
    add(granted, path, bitsOf(allow));
    for (const above of lineOf(path)) add(grantedBelow, above, bitsOf(allow));
  }
  let lifted = 0;
  for (const { who, path, deny } of document.rules) {
    const isAbove = isWithin(source, path);
    if (deny === undefined || !(isAbove || (isWithin(path, source) && mayRead(path)))) continue;
    const copy = isAbove ? destination : posix.join(destination.slice(0, RULE_PATH_LENGTH_MAX + 1), path.slice(source.length));
    let [possible, kept] = [grantedBelow.get(copy) ?? 0, 0];
    for (const above of lineOf(copy)) {
      possible |= granted.get(above) ?? 0;
      kept |= (denied.get(`${who}\n${above}`) ?? 0) | (denied.get(`world:anyone\n${above}`) ?? 0);
    }
    lifted |= bitsOf(deny) & possible & ~kept;
  }
  return lifted;
}

/** Returns a path and its ancestors, down to the greatest depth that a rule can have. */
function lineOf(path: string): string[] {
  const names = path.slice(0, RULE_PATH_LENGTH_MAX + 1).split('/', RULE_DEPTH_MAX + 1);
  return names.map((_, at) => names.slice(0, at + 1).join('/') || '/');
}
