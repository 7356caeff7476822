import { liftedDenialError } from '@grove/subtree';
import { CallError, call } from '../calls';
import { callInOrder } from './in-order';

export const MAY_BE_INCOMPLETE =
  'The result may be incomplete, because the access policy can hide znodes from you. A superuser sees all znodes.';

/** Returns true if the policy can hide znodes under any of the paths from the caller. If the replica cannot tell, any policy counts. */
export async function mayHideZnodes(paths: readonly string[], signal: AbortSignal): Promise<boolean> {
  if (!(await isRestrictedByPolicy(signal))) return false;
  for (const path of paths) {
    const info = await call('GetHistoryInfo', { path }, { service: 'HistoryService', signal }).catch((error: unknown) => {
      if (!(error instanceof CallError)) throw error;
    });
    if (info?.mayHideZnodes !== false) return true;
  }
  return false;
}

/** Throws if a copy or move would take a subtree out from under a denial of the access policy. */
export async function checkDenials(path: string, destination: string, isMove: boolean, signal: AbortSignal): Promise<void> {
  const options = { service: 'HistoryService', signal } as const;
  const info = await call('GetHistoryInfo', { path, destination }, options);
  const error = liftedDenialError(path, destination, isMove, info.liftedDenials);
  if (error !== null) throw new Error(`${error}, or run \`grove ${isMove ? 'mv' : 'cp -r'} --ignore-denials\``);
}

/** Returns true if the cluster has an access policy and the caller is not a superuser. The cluster never reveals what the policy hides. */
async function isRestrictedByPolicy(signal: AbortSignal): Promise<boolean> {
  try {
    await callInOrder('Exists', { path: '/zookeeper/access' }, signal);
  } catch (error) {
    if (!(error instanceof CallError && (error.reason === 'NONODE' || error.reason === 'NOAUTH'))) throw error;
    if (error.reason === 'NONODE') return false;
  }
  const { identities } = await call('WhoAmI', {}, { signal });
  return !identities.some(({ scheme }) => scheme === 'super');
}
