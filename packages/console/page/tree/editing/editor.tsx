import type { Json } from '@grove/wire';
import { useEffect, useState } from 'preact/hooks';
import { CallError } from '../../calls';
import { Ago, ErrorNote } from '../../components';
import { UserText } from '../../user-text';
import { fromBase64, toBase64 } from '../bytes';
import { DataView } from '../data-view';
import { callInOrder } from '../in-order';
import { nameOf } from '../paths';
import { Form, useForm } from '../unsaved';
import { bytesOf, draftOf, isUnedited, type Draft } from './draft';
import { DraftForm } from './draft-form';

interface Edited extends Draft {
  /** The state that saving replaces. */
  readonly base: Json.GetDataResponse;
  /** True if the user has moved the znode, which recreates it. */
  readonly isMoved?: boolean;
  /** Who wrote `base`, unless the draft was made from it: another client, if editing continued after a conflict, or this editor. */
  readonly baseWriter: 'other' | 'self' | null;
}

export const editForm = new Form<Edited>('Edit', 'Data', { isMoved: true });

interface Props {
  readonly path: string;
  /** The znode's latest state, which can change during editing. */
  readonly current: Json.GetDataResponse;
  readonly onClose: () => void;
}

/**
 * Editor for a znode's data. Saving succeeds only if no other client has changed the data since editing began. On a conflict, the user sees
 * both versions and chooses one, or merges them. Saving without an edit writes nothing.
 */
export function Editor(props: Props) {
  const { path, current } = props;
  const [initial, setInitial] = useState(() => editForm.get(path));
  useEffect(() => {
    if (initial !== undefined) return;
    void draftOf(fromBase64(current.data)).then((draft) => setInitial({ ...draft, base: current, baseWriter: null }));
  }, []);
  return initial === undefined ? null : <DraftEditor {...props} initial={initial} />;
}

function DraftEditor({ path, current, onClose, initial }: Props & { readonly initial: Edited }) {
  const [edited, change] = useForm(editForm, path, initial);
  const [other, setOther] = useState<Json.GetDataResponse | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [isSaving, setSaving] = useState(false);
  const [hasLaterInput, setLaterInput] = useState(false);

  const isRecreated = (znode: Json.GetDataResponse, base: Json.GetDataResponse): boolean =>
    edited.isMoved !== true && znode.stat?.czxid !== base.stat?.czxid;
  const close = (): void => {
    editForm.discard(path);
    onClose();
  };

  /** Closes the editor, unless the user has typed during the save. That text remains as an edit of the saved data. */
  const saved = (znode: Json.GetDataResponse): void => {
    const latest = editForm.get(path) ?? edited;
    if (latest.text === edited.text && latest.savesOneLine === edited.savesOneLine) return close();
    setOther(null);
    setLaterInput(true);
    change({ base: znode, baseWriter: 'self' });
  };

  const save = async (base: Json.GetDataResponse): Promise<void> => {
    setSaving(true);
    setLaterInput(false);
    setError(null);
    try {
      const bytes = await bytesOf(edited);
      if (bytes === null) throw new Error('Invalid hex data. Use two hex digits per byte.');
      const data = toBase64(bytes);
      const newest = await readNewest(path);
      if (newest.data !== base.data || isRecreated(newest, base)) {
        // If the znode already holds the data being saved, there is no conflict. This happens if an earlier save attempt was applied.
        if (newest.data === data) saved(newest);
        else setOther(newest);
        setSaving(false);
        return;
      }
      // Preserve the difference between null data and empty data.
      const noData = bytes.length === 0 && newest.noData;
      // The version alone is not enough, because it restarts at 0 if the znode is deleted and recreated.
      const { version = 0, czxid = '0' } = newest.stat ?? {};
      const parts = [{ check: { path, expectedCzxid: czxid } }, { setData: { path, data, version, noData } }];
      const { results } = await callInOrder('Multi', { parts });
      saved({ ...newest, ...results[1]?.setData, data, noData });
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
    const isNew = isRecreated(other, edited.base);
    return (
      <div class="editor">
        <p class="warning" role="alert">
          Another client {isNew ? 'deleted and recreated' : 'modified'} this znode{' '}
          <Ago ms={(isNew ? other.stat?.ctimeMs : other.stat?.mtimeMs) ?? 0} />, while you were editing. Your changes have not been saved.
        </p>
        <div class="versions">
          <TheirVersion znode={other} />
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
          <button type="button" class="danger" disabled={isSaving} onClick={() => void save(other)}>
            Overwrite with yours
          </button>
          <button
            type="button"
            disabled={isSaving}
            onClick={() => {
              change({ base: other, baseWriter: 'other' });
              setOther(null);
            }}
          >
            Continue editing
          </button>
        </div>
      </div>
    );
  }

  const { base, baseWriter } = edited;
  const isLate = !isSaving && Number(current.stat?.mzxid) > Number(base.stat?.mzxid) && current.data !== base.data;
  return (
    <DraftForm
      name={nameOf(path)}
      draft={edited}
      isSaving={isSaving}
      onChange={change}
      onSave={() => (baseWriter === null && isUnedited(edited) ? close() : void save(base))}
      onCancel={close}
    >
      {baseWriter === 'other' && <TheirVersion znode={base} />}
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

function TheirVersion({ znode }: { readonly znode: Json.GetDataResponse }) {
  return (
    <section aria-label="Their version">
      <h3>Theirs (version {znode.stat?.version ?? 0})</h3>
      <DataView znode={znode} />
    </section>
  );
}

/** Reads the znode with linearizable consistency. */
function readNewest(path: string): Promise<Json.GetDataResponse> {
  return callInOrder('GetData', { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } });
}
