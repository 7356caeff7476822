import { CallError, call } from '../calls';
import { closeSession, type Closing } from '../sessions/close-session';
import { isEphemeral } from '../tree/znode';
import type { Holder } from './follow-holders';

/** A holder can update the data of its lock node between the check and the delete. */
const ATTEMPTS_MAX = 3;

/**
 * Closes a holder's session or, if forced, deletes its lock node. Returns false if that lock node no longer exists. A successor can have the same path, because sequence
 * numbers restart when the lock's znode is recreated, so the lock node is identified by its fencing token, which is its czxid.
 */
export async function releaseLock({ znode: path, token }: Pick<Holder, 'znode' | 'token'>, closing: Required<Closing>): Promise<boolean> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      const { stat } = await call('GetData', { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } });
      if (stat === undefined || Number(stat.czxid) !== token) return false;
      if (isEphemeral(stat) && !closing.force) return await closeSession(Number(stat.ownerSessionId), closing);
      await call('Delete', { path, expectedMzxid: stat.mzxid });
      return true;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.reason === 'NONODE') return false;
      if (error.reason !== 'BADVERSION' || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}
