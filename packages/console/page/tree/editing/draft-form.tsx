import type { ComponentChildren, JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { CodeField } from './code-field';
import { encodingNotesOf, isUnedited, type Draft } from './draft';
import { useCode } from './use-code';

export interface DraftFormProps {
  /** The znode's name, whose extension indicates the syntax. */
  readonly name: string;
  readonly draft: Draft;
  readonly isSaving: boolean;
  readonly onChange: (change: Partial<Draft>) => void;
  readonly onSave: () => void;
  readonly onCancel: () => void;
  /** Warnings and errors. */
  readonly children: ComponentChildren;
}

/** The form in which a draft is edited. Data with a syntax error is saved only through the button "Save anyway". */
export function DraftForm({ name, draft, isSaving, onChange, onSave, onCancel, children }: DraftFormProps): JSX.Element {
  const code = useCode(name, draft.text, draft.form === 'hex');
  const save = useRef<HTMLButtonElement>(null);
  const cancel = useRef<HTMLButtonElement>(null);
  const isOverride = code.problem !== null && draft.form === 'text';
  const submit = (event: Event, mayBeInvalid: boolean): void => {
    event.preventDefault();
    if (isSaving) return;
    if (mayBeInvalid || code.check()) onSave();
    else save.current?.focus();
  };
  // Escape never discards changes. It moves the focus to the Cancel button instead.
  const leave = (): void => (isUnedited(draft) && !isSaving ? onCancel() : cancel.current?.focus());
  const notes = encodingNotesOf(draft);
  return (
    <form
      class="editor"
      onSubmit={(event) => submit(event, isOverride)}
      onKeyDown={(event) => {
        if (event.key === 'Escape') leave();
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit(event, false);
      }}
    >
      <CodeField code={code} onChange={(text) => onChange({ text })} onLeave={leave} takesFocus />
      {draft.savesOneLine !== null && (
        <label class="note">
          <input
            type="checkbox"
            checked={draft.savesOneLine}
            onChange={({ currentTarget }) => onChange({ savesOneLine: currentTarget.checked })}
          />{' '}
          Save on one line, as stored{' '}
          <span class="faint">{isOverride ? '(invalid JSON is saved as shown)' : '(numbers and strings keep their exact text)'}</span>
        </label>
      )}
      {notes.length > 0 && <p class="faint note">{notes.join(' ')}</p>}
      {children}
      <div class="actions">
        <button type="submit" class={isOverride ? 'danger' : 'main'} disabled={isSaving} ref={save}>
          {isSaving ? 'Saving …' : isOverride ? 'Save anyway' : 'Save'}
        </button>
        <button type="button" disabled={isSaving} onClick={onCancel} ref={cancel}>
          Cancel
        </button>
      </div>
    </form>
  );
}
