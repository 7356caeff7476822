import type { Json } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { useEffect, useRef, useState } from 'preact/hooks';
import { CallError } from '../calls';
import { Dialog } from '../dialog';
import { formatCount } from '../human';
import { ErrorNote } from '../components';
import { go } from '../route';
import { closeSession, type Closing } from '../sessions/close-session';
import { useClosing } from '../sessions/use-closing';
import { PathText, UserText } from '../user-text';
import { changedPaths, deleteListed, listSubtree, lockNodesIn, type Listing } from './delete-subtree';
import { callInOrder } from './in-order';
import { compareNames } from './natural-order';
import { Notices } from './transfer/task-dialog';
import { isEphemeral } from './znode';

const namesShown = 5;
const conflicts = ['BADVERSION', 'NOTEMPTY', 'NONODE'];

/** The znode state that the dialog shows when it asks the user to confirm the deletion. */
interface DeletePreview {
  readonly stat: Json.Stat | undefined;
  readonly listing: Listing;
  /** Number of descendants. */
  readonly count: number;
  readonly names: readonly string[];
  /** The live lock nodes in the subtree. */
  readonly locks: readonly string[];
}

/** Confirmation dialog for deleting a znode and its descendants. */
export function DeleteDialog({ path, onClose }: { readonly path: string; readonly onClose: () => void }) {
  const [seen, setSeen] = useState<DeletePreview | null>(null);
  /** The znodes that changed after the user's last review, or null. */
  const [changed, setChanged] = useState<readonly string[] | null>(null);
  const [error, setError] = useState<unknown>(null);
  /** Number of znodes deleted so far, over all attempts. */
  const [deleted, setDeleted] = useState(0);
  const [isDeleting, setDeleting] = useState(false);
  const { closing, controls } = useClosing();
  const [isWaiting, setWaiting] = useState(false);
  const running = useRef(new AbortController());
  useEffect(() => {
    readPreview(path, closing.signal).then(setSeen, setError);
  }, []);
  // Stopping waits for the write in flight, so that the dialog can report what was deleted.
  const stop = (): void => {
    running.current.abort();
    if (!isDeleting || isWaiting) onClose();
  };

  const leave = (): void => {
    onClose();
    go('tree', parentOf(path));
  };

  /** Deletes the subtree, unless it has something that `confirmed` did not show. Returns true if the subtree is gone. */
  const deleteConfirmed = async (confirmed: DeletePreview, signal: AbortSignal): Promise<boolean> => {
    let conflict = null as { readonly error: CallError; readonly size: number } | null;
    for (;;) {
      const now = await readPreview(path, signal).catch((failure: unknown) => {
        if (failure instanceof CallError && failure.reason === 'NONODE') return null;
        throw failure;
      });
      if (now === null) return true;
      setSeen(now);
      const paths = changedPaths(confirmed.listing, now.listing);
      // The count includes znodes that the listing cannot show.
      if (paths.length > 0 || now.count > confirmed.count) {
        setChanged(paths);
        return false;
      }
      if (!closing.force && now.locks.includes(path)) {
        setWaiting(true);
        await closeOwner(Number(now.stat?.ownerSessionId), closing).finally(() => setWaiting(false));
        return true;
      }
      // Only deletions by other clients let the loop continue, so it ends.
      if (conflict?.size === now.listing.size) throw conflict.error;
      try {
        await deleteListed(now.listing, closing.force, signal, (count) => setDeleted((before) => before + count));
        return true;
      } catch (failure) {
        if (!(failure instanceof CallError && conflicts.includes(failure.reason))) throw failure;
        conflict = { error: failure, size: now.listing.size };
      }
    }
  };

  const remove = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (seen === null) return;
    running.current = new AbortController();
    const { signal } = running.current;
    setError(null);
    setChanged(null);
    setDeleting(true);
    try {
      if (await deleteConfirmed(seen, signal)) leave();
    } catch (failure) {
      const isUnknown = failure instanceof CallError && failure.reason === 'OUTCOMEUNKNOWN';
      setError(signal.aborted && !isUnknown ? new Error('Stopped.') : failure);
      // Refresh the count after a partial deletion, but never extend what the user has confirmed.
      readPreview(path, closing.signal).then(
        (now) => setSeen({ ...now, listing: seen.listing }),
        () => undefined,
      );
    }
    setDeleting(false);
  };

  const { stat, count = 0, names = [], locks = [] } = seen ?? {};
  const isBlocked = locks.length > 0 && !locks.includes(path) && !closing.force;
  return (
    <Dialog title="Delete znode?" onClose={onClose} isBusy={isDeleting} onStop={stop}>
      <form class="stack" onSubmit={(event) => void remove(event)}>
        <p class="path">
          <PathText path={path} />
        </p>
        {changed !== null && (
          <>
            <p class="warning" role="alert">
              This znode or its subtree changed after the dialog opened. Review it and confirm again. If it keeps changing, stop its writers
              or use <code>grove rm -r</code>.
            </p>
            <Notices notices={[{ text: 'Added or changed', paths: changed, isWarning: true }]} />
          </>
        )}
        {count > 0 && (
          <p class="warning">
            This also deletes {count === 1 ? 'the znode' : `all ${formatCount(count)} znodes`} below it:{' '}
            <span class="path">{names.map((name, index) => [index > 0 && ', ', <UserText key={name} text={name} />])}</span>
            {count > names.length && ' and more'}.
          </p>
        )}
        {locks.includes(path) && !closing.force && <p class="warning">This is a live lock node, so the session that owns it is closed.</p>}
        {isBlocked && (
          <Notices
            notices={[{ text: 'These live lock nodes prevent the deletion. Stop their clients first', paths: locks, isWarning: true }]}
          />
        )}
        {locks.length > 0 && controls}
        {locks.length === 0 && isEphemeral(stat) && (
          <p class="warning">This ephemeral znode belongs to session {stat?.ownerSessionId}, which may be using it to hold a lock.</p>
        )}
        <ErrorNote error={error} />
        {!isDeleting && deleted > 0 && <p class="warning">{`The deletion is incomplete: ${formatCount(deleted)} already deleted.`}</p>}
        <div class="actions">
          <button type="button" autofocus onClick={stop}>
            {isDeleting ? 'Stop' : 'Cancel'}
          </button>
          <button type="submit" class="danger" disabled={seen === null || isDeleting || isBlocked}>
            {isDeleting ? `Deleted ${formatCount(deleted)} …` : count > 0 ? `Delete ${formatCount(count + 1)} znodes` : 'Delete'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** Closes the session that owns a lock node (P12). */
async function closeOwner(owner: number, closing: Closing): Promise<void> {
  try {
    await closeSession(owner, closing);
  } catch (error) {
    if (!(error instanceof CallError && error.reason === 'NOAUTH')) throw error;
    throw new Error(
      'Nothing was deleted, because only a superuser can close the session that owns this lock node. Stop its client, start the console as a superuser, or force the deletion.',
      { cause: error },
    );
  }
}

/** Reads the subtree with linearizable consistency. */
async function readPreview(path: string, signal: AbortSignal): Promise<DeletePreview> {
  const request = { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } } as const;
  const [{ count }, { children, stat }, listing] = await Promise.all([
    callInOrder('GetAllChildrenNumber', request, signal),
    callInOrder('GetChildren', { ...request, pageSize: namesShown }, signal),
    listSubtree(path, signal),
  ]);
  return { stat, listing, count: Number(count), names: [...children].sort(compareNames), locks: lockNodesIn(listing) };
}
