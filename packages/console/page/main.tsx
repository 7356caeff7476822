import { render } from 'preact';
import { useState } from 'preact/hooks';
import { ClusterView } from './cluster/cluster-view';
import { useClusterPolling } from './cluster/use-cluster';
import { isOtherCluster } from './connection';
import { HeaderStatus } from './header-status';
import { keepFocus } from './keep-focus';
import { useKeys } from './keys';
import { KeysHelp } from './keys-help';
import { LocksView } from './locks/locks-view';
import { OtherCluster, OutdatedNote } from './outdated-state';
import { QueueView } from './queue-view';
import { go, hashOf, route, views } from './route';
import { ServicesView } from './services/services-view';
import { SessionsView } from './sessions/sessions-view';
import { useStore } from './store';
import { ThemeSwitch } from './theme';
import { isAuthenticated } from './token';
import { TreeView } from './tree/tree-view';
import { unsaved } from './tree/unsaved';
import { UnsavedNote } from './tree/unsaved-note';

const titles: Readonly<Record<(typeof views)[number], string>> = {
  tree: 'Tree',
  locks: 'Locks',
  sessions: 'Sessions',
  cluster: 'Cluster',
  services: 'Services',
};
/** The component of each view. A component receives the part of the URL fragment that follows the view's name. */
const components = { tree: TreeView, locks: LocksView, sessions: SessionsView, cluster: ClusterView, services: ServicesView };

function App() {
  const { view, subpath } = useStore(route);
  const admitted = useStore(isAuthenticated);
  const isOther = useStore(isOtherCluster);
  const [hasHelp, setHelp] = useState(false);
  useClusterPolling(admitted, view === 'cluster');
  useKeys({
    '?': () => setHelp(true),
    '/': () => document.querySelector<HTMLInputElement>('input[type=search]')?.focus(),
    ...Object.fromEntries(views.map((name, index) => [String(index + 1), () => go(name)])),
  });
  if (!admitted) return <Locked />;
  const View = view === 'queue' ? QueueView : components[view];
  return (
    <>
      <header>
        <a class="brand" href={hashOf('cluster')}>
          Grove
        </a>
        <nav aria-label="Views">
          {views.map((name) => (
            <a key={name} href={hashOf(name)} {...(name === view && { 'aria-current': 'page' as const })}>
              {titles[name]}
            </a>
          ))}
        </nav>
        {isOther ? <span class="connection lost is-down">Another cluster</span> : <HeaderStatus />}
        <button type="button" class="quiet" onClick={() => setHelp(true)} aria-label="Keyboard shortcuts" title="Keyboard shortcuts (?)">
          ?
        </button>
        <ThemeSwitch />
      </header>
      {view !== 'cluster' && !isOther && <OutdatedNote />}
      {!isOther && <UnsavedNote />}
      <main tabIndex={-1}>{isOther ? <OtherCluster /> : <View subpath={subpath} />}</main>
      {hasHelp && <KeysHelp onClose={() => setHelp(false)} />}
    </>
  );
}

/** Shown instead of the console if the access token is missing or invalid. */
function Locked() {
  return (
    <main class="locked">
      <h1>Grove</h1>
      <p>
        Open the URL that <code>npm start</code>, <code>grove start</code> or <code>grove console</code> printed at startup. The URL
        contains an access token that changes with every start.
      </p>
      {unsaved.get().length > 0 && <p class="warning">This tab keeps your unsaved input, unless you reload or close it.</p>}
    </main>
  );
}

keepFocus();
render(<App />, document.body);
