import type { JSX } from 'preact';
import { escapeInvisible, runsOf } from './invisible-characters';

/** Above this number of runs, escape sequences are not highlighted, because each highlight is an element. */
const highlightedRunsMax = 2_000;

/**
 * Shows text that a user or a client chose, such as a name or an identity. Invisible characters appear as highlighted escape sequences, and
 * right-to-left text cannot reorder its surroundings. With `isMultiline`, line breaks and tabs are kept.
 */
export function UserText({ text, isMultiline = false }: { readonly text: string; readonly isMultiline?: boolean }): JSX.Element {
  const runs = runsOf(text, isMultiline);
  return (
    <bdi dir="ltr">
      {runs.length > highlightedRunsMax
        ? escapeInvisible(text, isMultiline)
        : runs.map((run) => (run.isEscape ? <span class="escape">{run.text}</span> : run.text))}
    </bdi>
  );
}

/** Shows a path like `UserText`. Each name is isolated, so that right-to-left names appear in the order of the path. */
export function PathText({ path }: { readonly path: string }): JSX.Element {
  if (/^[ -~]*$/.test(path)) return <UserText text={path} />;
  return <bdi dir="ltr">{path.split('/').map((name, index) => [index > 0 && '/', <UserText text={name} />])}</bdi>;
}
