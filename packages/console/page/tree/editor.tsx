import { useEffect, useRef, useState } from 'preact/hooks';
import { CallError } from '../calls';
import { Ago, ErrorNote } from '../components';
import { fromBase64, toBase64 } from './bytes';
import { DataView } from './data-view';
import { bytesOf, draftOf } from './draft';
import { callInOrder } from './in-order';
import { isJson, formatJson } from './format-json';
import { editBaseOf, unsaved, type Edited, type EditBase } from './unsaved';
import type { Znode } from './znode';

/**
 * Editor for a znode's data. Saving succeeds only if no other client has written the data since editing began. On a conflict, the user sees
 * both versions and chooses one. `current` is the znode's latest state, which can change during editing.
 */
export function Editor({ path, current, onClose }: { readonly path: string; readonly current: Znode; readonly onClose: () => void }) {
  const [edited, setEdited] = useState<Edited | null>(() => unsaved.get(path) ?? null);
  const [other, setOther] = useState<Znode | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [isSaving, setSaving] = useState(false);
  const cancel = useRef<HTMLButtonElement>(null);

  useEffect(() => {
    if (edited !== null) return;
    void draftOf(fromBase64(current.data ?? '')).then((draft) => setEdited({ ...draft, ...editBaseOf(current) }));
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

  const save = async ({ version, mzxid }: EditBase): Promise<void> => {
    setSaving(true);
    setError(null);
    try {
      const bytes = await bytesOf(edited);
      if (bytes === null) throw new Error('Invalid hex data. Use two hex digits per byte.');
      const data = toBase64(bytes);
      const newest = await readNewest(path);
      if (editBaseOf(newest).mzxid !== mzxid) {
        // If the znode already holds the data being saved, there is no conflict. This happens if an earlier save attempt was applied.
        if ((newest.data ?? '') === data) close();
        else setOther(newest);
        setSaving(false);
        return;
      }
      // Preserve the difference between null data and empty data.
      const noData = bytes.length === 0 && newest.noData === true;
      await callInOrder('SetData', { path, data, version, ...(noData && { noData }) });
      close();
    } catch (failure) {
      if (failure instanceof CallError && failure.reason === 'BADVERSION') {
        setOther(await readNewest(path).catch((why: unknown) => (setError(why), null)));
      } else {
        setError(failure);
      }
    }
    setSaving(false);
  };

  if (other !== null) {
    const { version = 0 } = other.stat ?? {};
    return (
      <div class="editor">
        <p class="warning" role="alert">
          Another client modified this znode <Ago ms={other.stat?.mtimeMs ?? 0} />, while you were editing. Your changes have not been
          saved.
        </p>
        <div class="versions">
          <section aria-label="Their version">
            <h3>Theirs (version {version})</h3>
            <DataView znode={other} />
          </section>
          <section aria-label="Your version">
            <h3>Yours</h3>
            <pre class="data">{edited.text}</pre>
          </section>
        </div>
        <ErrorNote error={error} />
        <div class="actions">
          <button type="button" onClick={close}>
            Keep theirs
          </button>
          <button type="button" class="danger" disabled={isSaving} onClick={() => void save(editBaseOf(other))}>
            Overwrite with yours
          </button>
          <button
            type="button"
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

  const isLate = editBaseOf(current).mzxid !== edited.mzxid;
  const layout = edited.form === 'text' ? formatJson(edited.text) : null;
  const wasJson = isJsonText(current);
  const submit = (event: Event): void => {
    event.preventDefault();
    void save(edited);
  };
  return (
    <form
      class="editor"
      onSubmit={submit}
      onKeyDown={(event) => {
        // If there are unsaved changes, Escape moves the focus to the Cancel button instead of closing the editor.
        if (event.key === 'Escape' && unsaved.has(path)) cancel.current?.focus();
        else if (event.key === 'Escape') close();
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit(event);
      }}
    >
      {isLate && <p class="warning">This znode changed after you started editing. Saving will show both versions.</p>}
      <textarea
        aria-label={edited.form === 'hex' ? 'Data in hexadecimal' : 'Data'}
        rows={14}
        spellcheck={false}
        value={edited.text}
        ref={focusOnce}
        onInput={({ currentTarget }) => change({ ...edited, text: currentTarget.value })}
      />
      {wasJson && edited.form === 'text' && !isJson(edited.text) && (
        <p class="warning">The original data was JSON, but this is not valid JSON.</p>
      )}
      <ErrorNote error={error} />
      <div class="actions">
        <button type="submit" class="main" disabled={isSaving}>
          Save
        </button>
        <button type="button" onClick={close} ref={cancel}>
          Cancel
        </button>
        {layout !== null && layout !== edited.text && (
          <button type="button" onClick={() => change({ ...edited, text: layout })}>
            Format JSON
          </button>
        )}
      </div>
    </form>
  );
}

/** Reads the znode with linearizable consistency. */
function readNewest(path: string): Promise<Znode> {
  return callInOrder<Znode>('GetData', { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } });
}

function isJsonText({ data = '' }: Znode): boolean {
  const text = new TextDecoder().decode(fromBase64(data));
  return /^\s*[[{]/.test(text) && isJson(text);
}

/** Focuses an element when it is mounted. This ref callback is defined at module level so that it does not run again on every render. */
function focusOnce(element: HTMLElement | null): void {
  element?.focus();
}
