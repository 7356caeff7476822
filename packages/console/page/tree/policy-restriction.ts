import { CallError, call } from '../calls';
import { callInOrder } from './in-order';

export const MAY_BE_INCOMPLETE =
  'The result may be incomplete, because the access policy can hide znodes from you. A superuser sees all znodes.';

/** Returns true if the cluster has an access policy and the caller is not a superuser. The cluster never reveals what the policy hides. */
export async function isRestrictedByPolicy(signal: AbortSignal): Promise<boolean> {
  try {
    await callInOrder('Exists', { path: '/zookeeper/access' }, signal);
  } catch (error) {
    if (!(error instanceof CallError && (error.reason === 'NONODE' || error.reason === 'NOAUTH'))) throw error;
    if (error.reason === 'NONODE') return false;
  }
  const { identities = [] } = await call<{ readonly identities?: readonly { readonly scheme: string }[] }>('WhoAmI', {}, { signal });
  return !identities.some(({ scheme }) => scheme === 'super');
}
