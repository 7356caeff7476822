import type { JSX } from 'preact';
import { escapeInvisible } from '../../invisible-characters';
import { PathText } from '../../user-text';

export function DestinationField({ value, onChange }: { readonly value: string; readonly onChange: (value: string) => void }): JSX.Element {
  return (
    <>
      <label class="field">
        Destination path
        <input
          class="mono"
          required
          autocomplete="off"
          spellcheck={false}
          value={value}
          onInput={({ currentTarget }) => onChange(currentTarget.value)}
        />
      </label>
      {escapeInvisible(value) !== value && (
        <p class="warning">
          This path contains invisible characters: <PathText path={value} />
        </p>
      )}
      {/ (\/|$)/.test(value) && <p class="warning">A name in this path ends with a space.</p>}
    </>
  );
}
