import type { JSX } from 'preact';
import { ConfirmDialog } from '../confirm-dialog';
import { useClosing } from '../sessions/use-closing';
import { PathText, UserText } from '../user-text';
import type { Holder } from './follow-holders';
import { releaseLock } from './release-lock';

interface Props {
  readonly path: string;
  /** The holder as it was shown when the user chose it. It does not follow the queue. */
  readonly holder: Holder;
  readonly onClose: () => void;
}

/** Confirms taking a lock from one holder. */
export function ReleaseDialog({ path, holder, onClose }: Props): JSX.Element {
  const { znode, name, sessionId, token } = holder;
  const { closing, controls } = useClosing();
  return (
    <ConfirmDialog
      title={`Release ${path}?`}
      action="Release lock"
      perform={async () => ((await releaseLock(holder, closing)) ? null : 'This holder no longer holds the lock. Nothing was deleted.')}
      denied={
        <>
          Only a superuser or the holder's own identity can close its session. A forced release requires the DELETE permission on the lock's
          znode and READ on the lock node. Restart the console with <code>--auth</code> and such credentials.
        </>
      }
      onClose={onClose}
    >
      <p>
        {closing.force || sessionId === 0
          ? "This deletes the holder's lock node."
          : "This closes the holder's session, which releases all of its locks after their validity has ended."}
      </p>
      <dl class="holder-facts">
        <dt>Holder</dt>
        <dd>{name === '' ? 'unnamed' : <UserText text={name} />}</dd>
        <dt>Session</dt>
        <dd>{sessionId === 0 ? 'none' : sessionId}</dd>
        <dt>Fencing token</dt>
        <dd>{token}</dd>
        <dt>Lock node</dt>
        <dd class="path">
          <PathText path={znode} />
        </dd>
      </dl>
      {controls}
    </ConfirmDialog>
  );
}
