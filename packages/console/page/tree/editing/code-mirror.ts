import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { xml } from '@codemirror/lang-xml';
import { yaml } from '@codemirror/lang-yaml';
import { bracketMatching, indentOnInput, StreamLanguage } from '@codemirror/language';
import { properties } from '@codemirror/legacy-modes/mode/properties';
import { lintGutter, setDiagnostics } from '@codemirror/lint';
import { searchKeymap } from '@codemirror/search';
import { Compartment, type Extension } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { escapeSequenceOf, invisibleInText } from '../../invisible-characters';
import { codeTheme } from './code-theme';
import type { Syntax, SyntaxProblem } from './syntax';

/** The entry point of the editor's chunk. Other files may import only types from it, or load it with a dynamic import. */

export { findProblem } from './syntax-check';

const languages: Readonly<Record<Syntax, () => Extension>> = {
  text: () => [],
  hex: () => [],
  json,
  yaml,
  xml: () => xml({ autoCloseTags: false }),
  properties: () => StreamLanguage.define(properties),
};

/** The keys that the surrounding form handles. Tab is not bound either, so it moves the focus. */
const formKeys = ['Escape', 'Mod-Enter'];

export interface CodeMirrorOptions {
  readonly label: string;
  readonly text: string;
  readonly onChange: (text: string) => void;
}

export class CodeMirror {
  private readonly view: EditorView;
  private readonly language = new Compartment();

  constructor(host: HTMLElement, { label, text, onChange }: CodeMirrorOptions) {
    // In a document, CodeMirror adds a style element, which the Content Security Policy forbids. In a shadow root, it uses a constructed
    // style sheet instead.
    const root = host.attachShadow({ mode: 'open' });
    const extensions = [
      lineNumbers(),
      lintGutter(),
      history(),
      indentOnInput(),
      bracketMatching(),
      highlightSpecialChars({ addSpecialChars: invisibleInText, render: renderInvisible }),
      keymap.of([...defaultKeymap.filter(({ key = '' }) => !formKeys.includes(key)), ...historyKeymap, ...searchKeymap]),
      this.language.of([]),
      codeTheme,
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ 'aria-label': label }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) onChange(state.doc.toString());
      }),
    ];
    this.view = new EditorView({ doc: text, extensions, root, parent: root });
  }

  /** Replaces the text as one step that the user can undo. */
  setText(text: string): void {
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert: text } });
  }

  setSyntax(syntax: Syntax): void {
    this.view.dispatch({ effects: this.language.reconfigure(languages[syntax]()) });
  }

  mark(problem: SyntaxProblem | null): void {
    const { state } = this.view;
    const within = (offset: number): number => Math.min(offset, state.doc.length);
    const found = problem === null ? [] : [{ from: within(problem.offset), to: within(problem.offset + 1), message: problem.message }];
    this.view.dispatch(
      setDiagnostics(
        state,
        found.map((each) => ({ ...each, severity: 'error' })),
      ),
    );
  }

  /** Focuses the editor and, if `offset` is given, moves the cursor there. */
  focus(offset?: number): void {
    if (offset !== undefined)
      this.view.dispatch({ selection: { anchor: Math.min(offset, this.view.state.doc.length) }, scrollIntoView: true });
    this.view.focus();
  }

  destroy(): void {
    this.view.destroy();
  }
}

function renderInvisible(code: number): HTMLElement {
  const element = document.createElement('span');
  element.className = 'cm-specialChar';
  element.textContent = escapeSequenceOf(String.fromCodePoint(code));
  return element;
}
