import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import type { Extension } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const layout = EditorView.theme({
  '&': { maxHeight: 'var(--editor-height-max)', color: 'var(--text)', fontSize: '0.8125rem' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '1.5' },
  '.cm-content, .cm-gutter': { minHeight: 'var(--editor-height-min)' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-gutters.cm-gutters-before': { borderColor: 'var(--line)', background: 'var(--raised)', color: 'var(--faint)' },
  '.cm-specialChar': { borderRadius: '3px', background: 'var(--warning-soft)', color: 'var(--warning)' },
  '&.cm-focused .cm-matchingBracket': { background: 'var(--accent-soft)' },
  '.cm-searchMatch': { background: 'var(--flash)' },
  '.cm-lintRange-error': { backgroundColor: 'var(--danger-soft)' },
  '.cm-panels, .cm-tooltip': { borderColor: 'var(--line)', background: 'var(--raised)', color: 'var(--text)' },
  '.cm-panels-bottom': { borderColor: 'var(--line)' },
  '.cm-button, .cm-textfield': { borderColor: 'var(--line)', borderRadius: '4px', background: 'var(--panel)', fontSize: 'inherit' },
  '.cm-panel.cm-search [name=close]': { color: 'var(--text)' },
});

const colors = HighlightStyle.define([
  { tag: [tags.propertyName, tags.tagName, tags.definition(tags.variableName)], color: 'light-dark(#0b5cad, #8ec5ff)' },
  { tag: [tags.string, tags.attributeValue, tags.quote], color: 'var(--accent)' },
  { tag: [tags.number, tags.bool, tags.null, tags.character], color: 'light-dark(#9a4700, #f5b073)' },
  { tag: [tags.attributeName, tags.keyword, tags.labelName, tags.heading], color: 'light-dark(#7a3bb0, #d3adf7)' },
  { tag: [tags.comment, tags.meta], color: 'var(--faint)', fontStyle: 'italic' },
]);

/** The colors follow the page's `color-scheme`, so one theme serves both light and dark. */
export const codeTheme: Extension = [layout, syntaxHighlighting(colors)];
