import type { JSX } from 'preact';
import { hashOf, route } from '../route';
import { useStore } from '../store';
import { PathText } from '../user-text';
import { unsaved } from './unsaved';
import { znodeTab } from './znode-tab';

/** Links to the unsaved input of all znodes but the open one. The tree no longer leads to a znode that was deleted or moved. */
export function UnsavedNote(): JSX.Element | null {
  const { view, subpath } = useStore(route);
  const inputs = useStore(unsaved).filter(({ path }) => view !== 'tree' || path !== (subpath || '/'));
  if (inputs.length === 0) return null;
  return (
    <nav class="warning outdated" aria-label="Unsaved input">
      Unsaved:{' '}
      {inputs.map(({ form: { label, tab }, path }, at) => [
        at > 0 && ', ',
        <a href={hashOf('tree', path)} onClick={() => tab !== undefined && znodeTab.set(tab)}>
          {label} at <PathText path={path} />
        </a>,
      ])}
    </nav>
  );
}
