import type { JSX } from 'preact';
import { formatCount } from '../human';
import { PathText } from '../user-text';

/** Names paths within a sentence, and counts those beyond `shownMax`. */
export function PathList({ paths, shownMax = Infinity }: { readonly paths: readonly string[]; readonly shownMax?: number }): JSX.Element {
  return (
    <>
      {paths.slice(0, shownMax).map((path, at) => [
        at > 0 && ', ',
        <span class="path">
          <PathText path={path} />
        </span>,
      ])}
      {paths.length > shownMax && ` and ${formatCount(paths.length - shownMax)} more`}
    </>
  );
}
