import type { JSX } from 'preact';
import type { KnownSession } from '@grove/diagnosis';
import { ConfirmDialog } from '../confirm-dialog';
import { formatCount } from '../human';
import { UserText } from '../user-text';
import { closeSession } from './close-session';
import { useClosing } from './use-closing';

/** Confirms the termination of a session. */
export function CloseSessionDialog({ session, onClose }: { readonly session: KnownSession; readonly onClose: () => void }): JSX.Element {
  const { sessionId, address, clientName, ephemerals } = session;
  const { closing, controls } = useClosing();
  return (
    <ConfirmDialog
      title={`Close session ${sessionId}?`}
      action="Close session"
      perform={async () => ((await closeSession(sessionId, closing)) ? null : 'This session has already ended.')}
      denied={
        <>
          Only a superuser can close a session of another identity. Start the console with a superuser's credentials:{' '}
          <code>grove --auth digest:USER:PASSWORD console</code>
        </>
      }
      onClose={onClose}
    >
      <p>
        This ends the session of {clientName === undefined ? 'the client' : <UserText text={clientName} />} at{' '}
        <UserText text={address || 'an unknown address'} />, deletes its ephemeral znodes {`(currently ${formatCount(ephemerals)})`} and
        releases its locks after their validity has ended. The client can open a new session.
      </p>
      {controls}
    </ConfirmDialog>
  );
}
