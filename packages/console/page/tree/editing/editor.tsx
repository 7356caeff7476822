import { useEffect, useState } from 'preact/hooks';
import { CallError } from '../../calls';
import { Ago, ErrorNote } from '../../components';
import { UserText } from '../../user-text';
import { fromBase64, toBase64 } from '../bytes';
import { DataView } from '../data-view';
import { callInOrder } from '../in-order';
import { nameOf } from '../paths';
import { editBaseOf, unsaved, type Edited, type EditBase } from '../unsaved';
import type { Znode } from '../znode';
import { bytesOf, draftOf, isUnedited } from './draft';
import { DraftForm } from './draft-form';

interface SaveResponse {
  readonly results: readonly [check: unknown, { readonly setData: Znode }];
  readonly zxid?: string;
}

/**
 * Editor for a znode's data. Saving succeeds only if no other client has written the data since editing began. On a conflict, the user sees
 * both versions and chooses one. Saving without an edit writes nothing.
 * `current` is the znode's latest state, which can change during editing.
 */
export function Editor({ path, current, onClose }: { readonly path: string; readonly current: Znode; readonly onClose: () => void }) {
  const [edited, setEdited] = useState<Edited | null>(() => unsaved.get(path) ?? null);
  const [other, setOther] = useState<Znode | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [isSaving, setSaving] = useState(false);
  const [hasLaterInput, setLaterInput] = useState(false);

  useEffect(() => {
    if (edited !== null) return;
    const base = editBaseOf(current);
    void draftOf(fromBase64(current.data ?? '')).then((draft) => setEdited({ ...draft, ...base, openedMzxid: base.mzxid }));
  }, []);
  if (edited === null) return null;

  const change = (next: Edited): void => {
    unsaved.set(path, next);
    setEdited(next);
  };
  const close = (): void => {
    unsaved.delete(path);
    onClose();
  };

  /** Closes the editor, unless the user has typed during the save. That text remains as an edit of the saved data. */
  const saved = (znode: Znode): void => {
    const latest = unsaved.get(path) ?? edited;
    if (latest.text === edited.text && latest.savesOneLine === edited.savesOneLine) return close();
    setOther(null);
    setLaterInput(true);
    change({ ...latest, ...editBaseOf(znode) });
  };

  const save = async ({ version, mzxid, czxid }: EditBase): Promise<void> => {
    setSaving(true);
    setLaterInput(false);
    setError(null);
    try {
      const bytes = await bytesOf(edited);
      if (bytes === null) throw new Error('Invalid hex data. Use two hex digits per byte.');
      const data = toBase64(bytes);
      const newest = await readNewest(path);
      if (editBaseOf(newest).mzxid !== mzxid) {
        // If the znode already holds the data being saved, there is no conflict. This happens if an earlier save attempt was applied.
        if ((newest.data ?? '') === data) saved(newest);
        else setOther(newest);
        setSaving(false);
        return;
      }
      // Preserve the difference between null data and empty data.
      const noData = bytes.length === 0 && newest.noData === true;
      const parts = [{ check: { path, expectedCzxid: czxid } }, { setData: { path, data, version, ...(noData && { noData }) } }];
      const { results } = await callInOrder<SaveResponse>('Multi', { parts });
      saved(results[1].setData);
    } catch (failure) {
      if (failure instanceof CallError && failure.reason === 'BADVERSION') {
        setOther(await readNewest(path).catch((error: unknown) => (setError(error), null)));
      } else {
        setError(failure);
      }
    }
    setSaving(false);
  };

  if (other !== null) {
    const { version = 0 } = other.stat ?? {};
    const isRecreated = editBaseOf(other).czxid !== edited.czxid;
    return (
      <div class="editor">
        <p class="warning" role="alert">
          Another client {isRecreated ? 'deleted and recreated' : 'modified'} this znode{' '}
          <Ago ms={(isRecreated ? other.stat?.ctimeMs : other.stat?.mtimeMs) ?? 0} />, while you were editing. Your changes have not been
          saved.
        </p>
        <div class="versions">
          <section aria-label="Their version">
            <h3>Theirs (version {version})</h3>
            <DataView znode={other} />
          </section>
          <section aria-label="Your version">
            <h3>Yours</h3>
            <pre class="data">
              <UserText text={edited.text} isMultiline />
            </pre>
          </section>
        </div>
        <ErrorNote error={error} />
        <div class="actions">
          <button type="button" disabled={isSaving} onClick={close}>
            Keep theirs
          </button>
          <button type="button" class="danger" disabled={isSaving} onClick={() => void save(editBaseOf(other))}>
            Overwrite with yours
          </button>
          <button
            type="button"
            disabled={isSaving}
            onClick={() => {
              change({ ...edited, ...editBaseOf(other) });
              setOther(null);
            }}
          >
            Continue editing
          </button>
        </div>
      </div>
    );
  }

  const isLate = !isSaving && Number(editBaseOf(current).mzxid) > Number(edited.mzxid);
  return (
    <DraftForm
      name={nameOf(path)}
      draft={edited}
      isSaving={isSaving}
      onChange={(part) => change({ ...edited, ...part })}
      onSave={() => (edited.mzxid === edited.openedMzxid && isUnedited(edited) ? close() : void save(edited))}
      onCancel={close}
    >
      {isLate && <p class="warning">This znode changed after you started editing. Saving will show both versions.</p>}
      {hasLaterInput && !isSaving && (
        <p class="warning" role="status">
          Saved, except for what you typed during the save.
        </p>
      )}
      <ErrorNote error={error} />
    </DraftForm>
  );
}

/** Reads the znode with linearizable consistency. */
function readNewest(path: string): Promise<Znode> {
  return callInOrder<Znode>('GetData', { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } });
}
