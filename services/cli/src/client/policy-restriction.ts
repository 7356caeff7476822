import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { liftedDenialError } from '@grove/subtree/denials';
import { POLICY_PATH } from '@grove/access-policy';
import { CliError, hasCode } from '../errors/cli-error';
import type { Context } from './context';
import { retryThrottled } from './retry-throttled';
import { withWholeTree } from './session';

/**
 * Returns true if the cluster has an access policy and the caller is not a superuser. The cluster never reveals whether the policy actually
 * hides a znode from such a caller. `client` must not have a chroot.
 */
export async function isRestrictedByPolicy(client: GroveClient): Promise<boolean> {
  try {
    if ((await retryThrottled(() => client.exists(POLICY_PATH), client)) === null) return false;
  } catch (error) {
    if (hasCode(error, ErrorCode.NOAUTH)) return true;
    throw error;
  }
  return !(await retryThrottled(() => client.whoAmI(), client)).some(({ scheme }) => scheme === 'super');
}

/** Returns whether a rule denies the caller a read in a subtree, or undefined if the query fails. */
export async function isDeniedUnder({ history }: GroveClient, path: string): Promise<boolean | undefined> {
  const info = await history.info({}, path).catch((error: unknown) => {
    if (!(error instanceof GroveError)) throw error;
  });
  return info?.mayHideZnodes;
}

/** Returns true if the policy can hide znodes in a subtree from the caller. If the replica cannot tell, any policy counts. */
export async function mayHideZnodes(context: Context, client: GroveClient, path: string): Promise<boolean> {
  return (await withWholeTree(context, client, isRestrictedByPolicy)) && (await isDeniedUnder(client, path)) !== false;
}

/**
 * Throws if the policy can hide part of a subtree from the caller. The error names no hidden path, because the cluster reveals none.
 * `skipHidden` is the value of --skip-hidden, or null for a command that cannot skip znodes.
 */
export async function requireVisibleSubtree(
  context: Context,
  client: GroveClient,
  path: string,
  skipHidden: boolean | undefined | null,
): Promise<void> {
  if (skipHidden === true || !(await mayHideZnodes(context, client, path))) return;
  const remedy = `authenticate as an identity that can read all of it${skipHidden === null ? '' : ', or pass --skip-hidden'}`;
  throw new CliError(`NOAUTH: the access policy can hide part of ${path} from you, so nothing was changed; ${remedy}`);
}

export interface Relocation {
  readonly source: string;
  readonly destination: string;
  readonly isMove?: boolean;
  readonly ignoreDenials?: boolean | undefined;
}

/** Throws if writing a subtree to another path would take it out from under a denial of the access policy. */
export async function checkDenials(client: GroveClient, { source, destination, isMove = false, ignoreDenials }: Relocation): Promise<void> {
  if (ignoreDenials === true || source === destination) return;
  const { liftedDenials } = await retryThrottled(() => client.history.info({}, source, destination), client);
  const error = liftedDenialError(source, destination, isMove, liftedDenials);
  if (error !== null) throw new CliError(`${error}, or pass --ignore-denials`);
}

/** Prints a hint if a rule restricts the caller's reads in a subtree. A replica that cannot tell causes no hint. */
export async function warnIfPartial({ terminal }: Context, client: GroveClient, path: string): Promise<void> {
  if (terminal.showsHints && (await isDeniedUnder(client, path)) === true)
    terminal.hint(`warning: the result may be incomplete, because the access policy can hide znodes under ${path} from you`);
}
