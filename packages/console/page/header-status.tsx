import type { JSX } from 'preact';
import { isResponding, isUp, replicaCountText } from '@grove/diagnosis';
import { clusterState, type ClusterPoll } from './cluster/use-cluster';
import { connection } from './connection';
import { hashOf } from './route';
import { useStore } from './store';

interface Health {
  readonly tone: 'unknown' | 'good' | 'degraded' | 'down';
  /** Empty if there is nothing to report. */
  readonly text: string;
}

/** A replica serves reads without a quorum, so responses alone say nothing about the cluster's health. */
function healthOf(poll: ClusterPoll | null): Health {
  if (poll === null) return { tone: 'unknown', text: '' };
  const { cluster, findings } = poll;
  if (!cluster.probed.some(isResponding)) return { tone: 'down', text: 'No replica is reachable' };
  if (cluster.leader === 0) return { tone: 'down', text: `No leader: ${replicaCountText(cluster)}` };
  const problems = findings.filter(({ severity }) => severity === 'problem');
  if (problems.length === 0) return { tone: 'good', text: '' };
  return {
    tone: 'degraded',
    text: cluster.probed.every((each) => isUp(cluster, each)) ? 'The cluster has a problem' : replicaCountText(cluster),
  };
}

/** Shows the cluster's health, and the connected replica, a recent failover, or a connection error. */
export function HeaderStatus(): JSX.Element {
  const { replica, errorMessage, isConsoleGone, lost } = useStore(connection);
  const health = healthOf(useStore(clusterState).poll);
  const state = errorMessage !== '' ? 'lost' : lost !== '' ? 'moved' : 'good';
  const text = {
    lost: isConsoleGone
      ? 'The console server does not respond'
      : `${replica === '' ? 'No replica is reachable' : 'Connection to the cluster lost'}; retrying`,
    moved: `Failed over from ${lost} to ${replica}`,
    good: replica,
  }[state];
  const tone = state === 'lost' ? 'down' : state === 'moved' && health.tone !== 'down' ? 'degraded' : health.tone;
  return (
    <span class={`connection ${state} is-${tone}`} role="status" title={errorMessage === '' ? 'Connected replica' : errorMessage}>
      {health.text !== '' && !isConsoleGone && (
        <>
          <a href={hashOf('cluster')} title="Open the Cluster view">
            {health.text}
          </a>
          {' · '}
        </>
      )}
      {text}
    </span>
  );
}
