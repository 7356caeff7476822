import { CLOSING_MARKER, type Tree } from '@grove/tree';
import { CauseMessage } from '@grove/wire';

/** The code for this message is CONNECTIONLOSS. SESSIONEXPIRED would claim that the session's ephemeral znodes are gone. */
export const { SESSION_CLOSING } = CauseMessage;

/** Returns true if an operator has closed the session, and it only waits for its expiry. Nothing may serve or renew it. */
export function isClosing(tree: Pick<Tree, 'session'>, sessionId: number): boolean {
  return tree.session(sessionId)?.identities.includes(CLOSING_MARKER) === true;
}
