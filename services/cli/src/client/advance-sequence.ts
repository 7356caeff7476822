import { ErrorCode } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { hasCode } from '../errors/cli-error';
import { retryThrottled } from './retry-throttled';

/** Returns true if the cluster has the AdvanceSequence operation. Only clusters at feature level 4 or above have an ID. */
export function canAdvanceSequence(client: GroveClient): boolean {
  return client.clusterId !== null;
}

/** Raises a sequence counter in one write. Returns false below feature level 4, without ADMIN permission, or if the znode is gone. */
export async function tryAdvanceSequence(client: GroveClient, path: string, next: number): Promise<boolean> {
  if (!canAdvanceSequence(client)) return false;
  try {
    await retryThrottled(() => client.advanceSequence(path, next), client);
    return true;
  } catch (error) {
    if (hasCode(error, ErrorCode.UNIMPLEMENTED, ErrorCode.NOAUTH, ErrorCode.NONODE)) return false;
    throw error;
  }
}
