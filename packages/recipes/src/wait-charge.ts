import { textBytes } from '@grove/engine';
import type { RecipeServicePorts, CallerAuth } from './ports';
import { fail } from './task';

/** The memory of a call without its request, including the front end's objects, and the number of strings that it derives from its path. */
const COSTS = { waiter: { bytes: 7_000, paths: 4 }, follower: { bytes: 3_000, paths: 1 } };
/** The decoded objects of an ACL entry or a credential. */
const ENTRY_BYTES = 250;

/**
 * Charges a call that is about to wait to the replica's watch budget, or ends it with THROTTLEDOP. Returns the function that releases the
 * charge. A call that need not wait is never refused, so a full budget costs no holder its lock.
 */
export function chargeWait(
  { engine }: RecipeServicePorts,
  kind: keyof typeof COSTS,
  { path, acl = [] }: { readonly path: string; readonly acl?: readonly unknown[] },
  { caller, credentials, requestBytes = 0 }: CallerAuth,
  authenticated?: readonly string[],
): () => void {
  const { bytes, paths } = COSTS[kind];
  const decodedBytes = paths * textBytes(path) + (acl.length + credentials.length) * ENTRY_BYTES;
  const result = engine.chargeWait(bytes + requestBytes + decodedBytes, authenticated ?? caller?.identities ?? [], caller?.authorization);
  return result.ok ? result.value : fail(result);
}
