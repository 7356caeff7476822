import type { JSX } from 'preact';
import type { KnownSession } from '@grove/diagnosis';
import { CallError, call } from '../calls';
import { ConfirmDialog } from '../confirm-dialog';
import { formatCount } from '../human';
import { FencingWarning } from '../locks/fencing-warning';
import { UserText } from '../user-text';

/** Confirms the termination of a session. */
export function CloseSessionDialog({ session, onClose }: { readonly session: KnownSession; readonly onClose: () => void }): JSX.Element {
  const { sessionId, address, clientName, ephemerals } = session;
  return (
    <ConfirmDialog
      title={`Close session ${sessionId}?`}
      action="Close session"
      perform={() => terminate(sessionId)}
      denied={
        <>
          Only a superuser can close a session. Start the console with a superuser's credentials:{' '}
          <code>grove --auth digest:USER:PASSWORD console</code>
        </>
      }
      onClose={onClose}
    >
      <p>
        This ends the session of {clientName === undefined ? 'the client' : <UserText text={clientName} />} at{' '}
        <UserText text={address || 'an unknown address'} />, deletes its ephemeral znodes {`(currently ${formatCount(ephemerals)})`} and
        releases any locks that it holds. The client can open a new session.
      </p>
      <FencingWarning />
    </ConfirmDialog>
  );
}

async function terminate(sessionId: number): Promise<string | null> {
  try {
    await call('TerminateSession', { sessionId }, { service: 'MaintenanceService' });
    return null;
  } catch (error) {
    if (error instanceof CallError && error.reason === 'SESSIONEXPIRED') return 'This session has already ended.';
    throw error;
  }
}
