import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { ErrorNote } from '../../components';
import { UserText } from '../../user-text';
import { formatJson } from '../format-json';
import type { CodeMirror } from './code-mirror';
import { isTooLongToCheck, syntaxNames, type Syntax } from './syntax';
import type { Code } from './use-code';

export interface CodeFieldProps {
  readonly code: Code;
  readonly onChange: (text: string) => void;
  /** Called if the user presses Escape in the field. It must move the focus elsewhere. */
  readonly onLeave: () => void;
  readonly takesFocus?: boolean;
}

/** A code editor with its syntax selector and syntax error. If the editor cannot be loaded, a plain text area replaces it. */
export function CodeField({ code, onChange, onLeave, takesFocus = false }: CodeFieldProps): JSX.Element {
  const { text, syntax, problem, chunk, loadError } = code;
  const label = syntax === 'hex' ? 'Data in hexadecimal' : 'Data';
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<CodeMirror | null>(null);
  const notify = useRef(onChange);
  notify.current = onChange;

  useLayoutEffect(() => {
    if (chunk === null || host.current === null) return undefined;
    const created = new chunk.CodeMirror(host.current, { label, text, onChange: (next) => notify.current(next) });
    editor.current = created;
    if (takesFocus) created.focus();
    return () => created.destroy();
  }, [chunk]);
  useLayoutEffect(() => editor.current?.setSyntax(syntax), [chunk, syntax]);
  useLayoutEffect(() => editor.current?.mark(problem), [chunk, problem]);

  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) return;
    // The page's shortcuts cannot see that a key was typed in a text field inside a shadow root.
    event.stopPropagation();
    if (event.key !== 'Escape' || event.defaultPrevented || event.isComposing) return;
    event.preventDefault();
    onLeave();
  };
  const format = (): void => {
    const formatted = code.check() ? formatJson(text) : null;
    if (formatted !== null) editor.current?.setText(formatted);
  };

  if (loadError !== null) {
    return (
      <>
        <ErrorNote error={loadError} />
        <textarea
          aria-label={label}
          rows={12}
          spellcheck={false}
          value={text}
          onKeyDown={onKeyDown}
          onInput={({ currentTarget }) => onChange(currentTarget.value)}
        />
      </>
    );
  }
  return (
    <div class="code-field">
      <div class="code-frame" ref={host} onKeyDown={onKeyDown}>
        {chunk === null && <p class="faint">Loading the editor …</p>}
      </div>
      <div class="code-bar">
        {syntax !== 'hex' && (
          <select aria-label="Syntax" value={syntax} onChange={({ currentTarget }) => code.chooseSyntax(currentTarget.value as Syntax)}>
            {Object.entries(syntaxNames).map(
              ([value, name]) =>
                value !== 'hex' && (
                  <option key={value} value={value}>
                    {name}
                  </option>
                ),
            )}
          </select>
        )}
        {syntax === 'json' && (
          <button type="button" onClick={format}>
            Format JSON
          </button>
        )}
        <span class="faint">{isTooLongToCheck(syntax, text) ? 'Too long for a syntax check' : 'Tab or Escape leaves the editor'}</span>
      </div>
      {problem !== null && (
        <p class="error" role="status">
          Invalid {syntax === 'hex' ? 'hex' : syntaxNames[syntax]} at{' '}
          <button type="button" class="link" onClick={() => editor.current?.focus(problem.offset)}>
            line {problem.line}, column {problem.column}
          </button>
          : <UserText text={problem.message} />
        </p>
      )}
    </div>
  );
}
