import { parentOf } from '@grove/wire/dist/client/znode-path';
import { useEffect, useRef, useState } from 'preact/hooks';
import { CallError } from '../calls';
import { Dialog } from '../dialog';
import { formatCount } from '../human';
import { ErrorNote } from '../components';
import { go } from '../route';
import { closeSessions, type Closing } from '../sessions/close-sessions';
import { useClosing } from '../sessions/use-closing';
import { PathText, UserText } from '../user-text';
import { deleteSubtree } from './delete-subtree';
import { callInOrder } from './in-order';
import { lockOwners } from './lock-owners';
import { compareNames } from './natural-order';
import { isEphemeral, type ChildrenPage, type Stat } from './znode';

const namesShown = 5;

/** The znode state that the dialog shows when it asks the user to confirm the deletion. */
interface DeletePreview {
  readonly stat: Stat;
  /** Number of descendants. */
  readonly count: number;
  readonly names: readonly string[];
  /** The sessions that own live lock nodes in the subtree. */
  readonly owners: readonly number[];
}

/** Confirmation dialog for deleting a znode and its descendants. */
export function DeleteDialog({ path, onClose }: { readonly path: string; readonly onClose: () => void }) {
  const [seen, setSeen] = useState<DeletePreview | null>(null);
  const [hasChanged, setChanged] = useState(false);
  const [error, setError] = useState<unknown>(null);
  /** Number of znodes deleted so far, over all attempts. */
  const [deleted, setDeleted] = useState(0);
  const [isDeleting, setDeleting] = useState(false);
  const { closing, controls } = useClosing();
  const closed = useRef(new AbortController());
  useEffect(() => {
    readPreview(path).then(setSeen, setError);
    return () => closed.current.abort();
  }, []);

  const leave = (): void => {
    onClose();
    go('tree', parentOf(path));
  };

  const remove = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (seen === null) return;
    const { signal } = closed.current;
    setError(null);
    setDeleting(true);
    try {
      // The user's confirmation applies only to the state that the dialog showed, so first check that this state has not changed.
      let now: DeletePreview | null = await readPreview(path);
      if (signal.aborted) return;
      const isUnconfirmed = ({ count, stat, owners }: DeletePreview, confirmed: readonly number[]): boolean =>
        count > seen.count ||
        stat.czxid !== seen.stat.czxid ||
        stat.version !== seen.stat.version ||
        owners.some((id) => !confirmed.includes(id));
      let isMore = isUnconfirmed(now, seen.owners);
      if (!isMore && !closing.force && now.owners.length > 0) {
        now = await previewAfterClosing(path, now.owners, closing);
        if (now === null) return leave();
        isMore = isUnconfirmed(now, []);
      }
      setSeen(now);
      setChanged(isMore);
      if (!isMore) {
        const { version = 0 } = seen.stat;
        const onDeleted = (count: number): void => setDeleted((before) => before + count);
        if (now.count === 0) await callInOrder('Delete', { path, version }, signal);
        else await deleteSubtree(path, { signal, onDeleted }, version);
        leave();
      }
    } catch (failure) {
      if (signal.aborted) return;
      setError(failure);
      // Refresh the count after a partial deletion.
      readPreview(path).then(setSeen, () => undefined);
    }
    setDeleting(false);
  };

  const { stat = {}, count = 0, names = [], owners = [] } = seen ?? {};
  return (
    <Dialog title="Delete znode?" onClose={onClose}>
      <form class="stack" onSubmit={(event) => void remove(event)}>
        <p class="path">
          <PathText path={path} />
        </p>
        {hasChanged && (
          <p class="warning" role="alert">
            This znode or its subtree changed after the dialog opened. Review it and confirm again.
          </p>
        )}
        {count > 0 && (
          <p class="warning">
            This also deletes {count === 1 ? 'the znode' : `all ${formatCount(count)} znodes`} below it:{' '}
            <span class="path">{names.map((name, index) => [index > 0 && ', ', <UserText key={name} text={name} />])}</span>
            {count > names.length && ' and more'}.
          </p>
        )}
        {owners.length > 0 && !closing.force && (
          <p class="warning">
            This deletes live lock nodes, so it first closes{' '}
            {owners.length === 1 ? 'the session that owns' : `the ${formatCount(owners.length)} sessions that own`} them.
          </p>
        )}
        {owners.length > 0 && controls}
        {owners.length === 0 && isEphemeral(stat) && (
          <p class="warning">This ephemeral znode belongs to session {stat.ownerSessionId}, which may be using it to hold a lock.</p>
        )}
        <ErrorNote error={error} />
        {error !== null && deleted > 0 && <p class="warning">{formatCount(deleted)} already deleted.</p>}
        <div class="actions">
          <button type="button" onClick={onClose}>
            {isDeleting ? 'Stop' : 'Cancel'}
          </button>
          <button type="submit" class="danger" disabled={seen === null || isDeleting}>
            {isDeleting ? `Deleted ${formatCount(deleted)} …` : count > 0 ? `Delete ${formatCount(count + 1)} znodes` : 'Delete'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** Closes the sessions that own lock nodes (P12). Returns null if the znode has ended with them. */
async function previewAfterClosing(path: string, owners: readonly number[], closing: Closing): Promise<DeletePreview | null> {
  const denied = new Error(
    'Nothing was deleted, because only a superuser can close the sessions that own these lock nodes. Stop their clients, start the console as a superuser, or force the deletion.',
  );
  if (owners.includes(0)) throw denied;
  try {
    await closeSessions(owners, closing);
    return await readPreview(path);
  } catch (error) {
    if (error instanceof CallError && error.reason === 'NONODE') return null;
    throw error instanceof CallError && error.reason === 'NOAUTH' ? denied : error;
  }
}

/** Reads the znode's stat, its number of descendants and a few of its children's names, with linearizable consistency. */
async function readPreview(path: string): Promise<DeletePreview> {
  const request = { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } };
  const [{ count = '0' }, { children = [], stat = {} }, owners] = await Promise.all([
    callInOrder<{ readonly count?: string; readonly zxid?: string }>('GetAllChildrenNumber', request),
    callInOrder<ChildrenPage>('GetChildren', { ...request, pageSize: namesShown }),
    lockOwners(path),
  ]);
  return { stat, count: Number(count), names: [...children].sort(compareNames), owners };
}
