import { useEffect, useRef, useState } from 'preact/hooks';
import { useKeys } from '../keys';
import { ErrorNote } from '../components';
import { go } from '../route';
import { useStore } from '../store';
import { SearchResults } from './search-results';
import { TreeList } from './tree-list';
import { tree } from './tree-store';
import { ZnodeView } from './znode-view';

/** The Tree view: the tree, and next to it the znode named in the URL, such as `#/tree/app/config`. */
export function TreeView({ subpath }: { readonly subpath: string }) {
  const failure = useStore(tree.failure);
  const [search, setSearch] = useState('');
  const side = useRef<HTMLElement>(null);
  useEffect(() => tree.follow(), []);

  const focus = (selector: string): void => side.current?.querySelector<HTMLElement>(selector)?.focus();
  useKeys({
    Escape: () => {
      // On a narrow screen, the details pane hides the tree, so navigate back to the tree before focusing it.
      if (side.current?.offsetParent === null) go('tree');
      requestAnimationFrame(() => focus('[role=tree]'));
    },
  });
  const onSearchKey = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowDown') {
      event.preventDefault();
      focus(search === '' ? '[role=tree]' : '.search-results a');
    }
  };
  const onSideKey = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape') return;
    setSearch('');
    // Focus the tree on the next frame, after it has been rendered again in place of the search results.
    requestAnimationFrame(() => focus('[role=tree]'));
  };

  return (
    <div class={`tree-view ${subpath === '' ? '' : 'has-znode'}`}>
      <section class="tree-side" aria-label="Tree" ref={side} onKeyDown={onSideKey}>
        <input
          type="search"
          placeholder="Search by name or /path"
          aria-label="Search znodes"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
          onKeyDown={onSearchKey}
        />
        <ErrorNote error={failure} />
        {search === '' ? <TreeList selected={subpath} /> : <SearchResults text={search} onChosen={() => setSearch('')} />}
      </section>
      <section class="znode-side" aria-label="Znode" tabIndex={-1}>
        <ZnodeView key={subpath === '' ? '/' : subpath} path={subpath === '' ? '/' : subpath} />
      </section>
    </div>
  );
}
