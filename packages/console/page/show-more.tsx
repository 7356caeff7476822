import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount } from './human';

/** Each click on the button shows up to this many times the initial number of items. */
const GROWTH = 10;

/** Returns the first `initial` items of a long list, and a button that shows more. The button is null if all items are shown. */
export function useShowMore<T>(items: readonly T[], initial: number): { readonly shown: readonly T[]; readonly more: JSX.Element | null } {
  const [limit, setLimit] = useState(initial);
  const hidden = items.length - limit;
  const step = Math.min(hidden, GROWTH * initial);
  const more = (
    <button type="button" class="show-more" onClick={() => setLimit(limit + GROWTH * initial)}>
      {`Show ${formatCount(step)} more`}
    </button>
  );
  return { shown: items.slice(0, limit), more: hidden > 0 ? more : null };
}
