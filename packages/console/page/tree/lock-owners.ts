import { isLockName } from '@grove/lock-rules';
import { call } from '../calls';
import { isEphemeral, type Stat } from './znode';

interface SubtreePage {
  readonly nodes?: readonly { readonly path: string; readonly stat?: Stat; readonly unreadable?: boolean }[];
  readonly nextPageToken?: string;
}

/** Returns the sessions that own the live lock nodes of a subtree. The session of an unreadable lock node is given as 0. */
export async function lockOwners(root: string): Promise<number[]> {
  const owners = new Set<number>();
  let pageToken = '';
  do {
    const request = { path: root, withoutData: true, pageToken, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } };
    const page = await call<SubtreePage>('GetSubtree', request);
    for (const { path, stat = {}, unreadable = false } of page.nodes ?? []) {
      if (isLockName(path.slice(path.lastIndexOf('/') + 1)) && (unreadable || isEphemeral(stat)))
        owners.add(Number(stat.ownerSessionId ?? 0));
    }
    pageToken = page.nextPageToken ?? '';
  } while (pageToken !== '');
  return [...owners];
}
