import { Visibility, type ReadCaller, type Tree } from '@grove/tree';
import { parentOf } from '@grove/wire';
import { identityName, withSessionIdentities } from '../fairness/identity-name';

/** An authenticated caller that is no superuser. It sees its own clients, and the paths that it may read. */
export type Tenant = ReadCaller;

/**
 * Returns true if the tenant is itself charged to this identity. Its weaker identities do not count, because several teams can share an
 * address, a group or a proxy's certificate, and their clients are charged to that until they log in.
 */
export function ownsIdentity(tree: Tree, tenant: Tenant, name: string): boolean {
  const isOwn = isAuthenticated(name) && name === identityName(withSessionIdentities(tree, tenant));
  return isOwn && tree.callers.principalOf(tenant).identities.includes(name);
}

export function ownsSession(tree: Tree, tenant: Tenant, sessionId: number): boolean {
  return ownsIdentity(tree, tenant, identityName(tree.session(sessionId)?.identities ?? []));
}

/** `name` is a result of `identityName`. */
export function isAuthenticated(name: string): boolean {
  return name !== '' && !name.startsWith('ip:');
}

/** Returns true if the tenant may read a path that need not exist, and may learn its name from the nearest existing ancestor. */
export function seesPath(tree: Tree, tenant: Tenant, path: string): boolean {
  if (!tree.isValidPath(path) || tree.callers.visibilityOf(path, tenant) <= Visibility.name) return false;
  let ancestor = path;
  do ancestor = parentOf(ancestor);
  while (ancestor !== '/' && tree.lookup(ancestor) === null);
  return [path, ancestor].every((each) => tree.mayRead(tree.lookup(each)?.acl ?? 0, tenant));
}
