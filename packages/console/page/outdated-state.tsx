import type { JSX } from 'preact';
import { clusterState } from './cluster/use-cluster';
import { connection } from './connection';
import { hashOf } from './route';
import { useStore } from './store';

/** Marks what a view shows as outdated while it cannot be refreshed. */
export function OutdatedNote(): JSX.Element | null {
  const { isConsoleGone } = useStore(connection);
  const { poll } = useStore(clusterState);
  if (!isConsoleGone && poll?.cluster.leader !== 0) return null;
  return (
    <p class="warning outdated" role="alert">
      This is the last known state, because {isConsoleGone ? 'the console server does not respond' : 'no leader is reachable'}.{' '}
      <a href={hashOf('cluster')}>See the next step</a>.
    </p>
  );
}

/** Replaces every view, because nothing that the page has read describes the cluster that now responds. */
export function OtherCluster(): JSX.Element {
  return (
    <div class="cluster-view">
      <h1 class="verdict is-problem" aria-live="polite">
        The endpoints now lead to another cluster
      </h1>
      <p>
        <strong>Next step: </strong>if the cluster was recreated, restart <code>grove console</code> and open the URL that it prints.
        Otherwise, check the endpoints and any tunnel to them.
      </p>
    </div>
  );
}
