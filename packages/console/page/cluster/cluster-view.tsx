import type { JSX } from 'preact';
import { replicaCountText, type ClusterOverview } from '@grove/diagnosis';
import { ErrorNote } from '../components';
import { connection } from '../connection';
import { useStore } from '../store';
import { Busiest } from './busiest';
import { Charts } from './charts';
import { FindingList } from './finding-list';
import { MemberTable } from './member-table';
import { HealthyNextStep } from './healthy-next-step';
import { SuperuserNote } from './superuser-note';
import { clusterState } from './use-cluster';
import { useTraffic } from './use-traffic';

/** The Cluster view, which is the first page: health, the next step, findings with their remedies, and load. */
export function ClusterView(): JSX.Element {
  const { poll, error } = useStore(clusterState);
  const { isConsoleGone } = useStore(connection);
  const rates = useTraffic();
  if (isConsoleGone) return <ConsoleGone />;
  if (poll === null) return error === null ? <p class="faint">Contacting replicas…</p> : <Unreachable error={error} />;
  const { cluster, findings, activity, atMs, isRefused } = poll;
  const isHealthy = findings.every(({ severity }) => severity !== 'problem');
  const clusterId = cluster.probed.find(({ status }) => status?.clusterId !== undefined)?.status?.clusterId;
  return (
    <div class="cluster-view">
      <h1 class={`verdict is-${isHealthy ? 'good' : 'problem'}`} aria-live="polite">
        {healthSummary(cluster, isHealthy)}
      </h1>
      {findings.every(({ severity }) => severity === 'note') && <HealthyNextStep cluster={cluster} />}
      {findings.length > 0 && <FindingList findings={findings} />}
      {isRefused ? <SuperuserNote subject="resource usage, and the traffic of all clients" /> : <Charts activity={activity} nowMs={atMs} />}
      <section>
        <h2>Replicas</h2>
        <MemberTable poll={poll} />
        {clusterId !== undefined && (
          <p class="faint note">
            Cluster ID <code>{clusterId}</code>
          </p>
        )}
      </section>
      {(!isRefused || rates !== null) && (
        <section>
          <h2>Busiest clients and paths in the last minute</h2>
          <Busiest rates={rates} />
        </section>
      )}
    </div>
  );
}

function healthSummary(cluster: ClusterOverview, isHealthy: boolean): string {
  const { leader } = cluster;
  const leads = leader === 0 ? 'there is no leader' : `replica ${leader} is the leader`;
  return `${isHealthy ? 'The cluster is healthy' : 'The cluster has a problem'}: ${replicaCountText(cluster)}, ${leads}`;
}

function Unreachable({ error }: { readonly error: unknown }): JSX.Element {
  return (
    <div class="cluster-view">
      <h1 class="verdict is-problem" aria-live="polite">
        No replica is reachable
      </h1>
      <ErrorNote error={error} />
      <p>
        <strong>Next step: </strong>check that the replicas are running and that the console was started with their addresses (see{' '}
        <code>grove console --help</code>). This page retries every few seconds.
      </p>
    </div>
  );
}

/** Without the console server, every replica would appear to be down. */
function ConsoleGone(): JSX.Element {
  return (
    <div class="cluster-view">
      <h1 class="verdict is-problem" aria-live="polite">
        The cluster's health is unknown: the console server does not respond
      </h1>
      <p>
        <strong>Next step: </strong>restart <code>grove console</code>, <code>grove start</code> or <code>npm start</code>, and open the URL
        that it prints. If you use an SSH tunnel, check that it is still open.
      </p>
    </div>
  );
}
