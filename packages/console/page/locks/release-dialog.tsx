import type { JSX } from 'preact';
import { ConfirmDialog } from '../confirm-dialog';
import { PathText, UserText } from '../user-text';
import { FencingWarning } from './fencing-warning';
import type { Holder } from './follow-holders';
import { releaseLock } from './release-lock';

interface Props {
  readonly path: string;
  /** The holder as it was shown when the user chose it. It does not follow the queue. */
  readonly holder: Holder;
  readonly onClose: () => void;
}

/** Confirms the deletion of one holder's lock node. */
export function ReleaseDialog({ path, holder, onClose }: Props): JSX.Element {
  const { znode, name, sessionId, token } = holder;
  return (
    <ConfirmDialog
      title={`Release ${path}?`}
      action="Release lock"
      perform={async () => ((await releaseLock(holder)) ? null : 'This holder no longer holds the lock. Nothing was deleted.')}
      denied={
        <>
          Releasing a lock requires the DELETE permission on the lock's znode and READ on the lock node. Restart the console with{' '}
          <code>--auth</code> and credentials that have both.
        </>
      }
      onClose={onClose}
    >
      <p>This deletes the holder's lock node. Its session stays open.</p>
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
      <FencingWarning />
    </ConfirmDialog>
  );
}
