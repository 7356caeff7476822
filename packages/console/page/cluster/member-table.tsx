import type { JSX } from 'preact';
import type { ClusterMember } from '@grove/wire';
import type { ProbedReplica } from '@grove/diagnosis';
import { duration, formatCount } from '../human';
import { Bytes } from '../components';
import { UserText } from '../user-text';
import { memberState } from './member-state';
import type { ClusterPoll } from './use-cluster';

/** Table of cluster members with their role, replication lag and resource usage. */
export function MemberTable({ poll }: { readonly poll: ClusterPoll }): JSX.Element {
  const { members, probed } = poll.cluster;
  const rows = probed.map((each) => ({ probed: each, member: members.find(({ replica }) => replica === each.replica) }));
  return (
    <table class="cards members">
      <thead>
        <tr>
          <th scope="col">Replica</th>
          <th scope="col">State</th>
          <th scope="col">Replication</th>
          <th scope="col">Disk free</th>
          <th scope="col">Memory</th>
          <th scope="col">Clients</th>
          <th scope="col">Version</th>
          <th scope="col">Uptime</th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <MemberRow key={row.probed.replica ?? row.probed.endpoint} {...row} poll={poll} />
        ))}
      </tbody>
    </table>
  );
}

interface RowProps {
  readonly probed: ProbedReplica;
  readonly member: ClusterMember | undefined;
  readonly poll: ClusterPoll;
}

function MemberRow({ probed, member, poll }: RowProps): JSX.Element {
  const { replica, endpoint, status, examination } = probed;
  const { tone, text } = memberState(probed, member, poll);
  const { 'disk-free-bytes': diskFree, 'uptime-ms': uptimeMs } = examination?.figures ?? {};
  const behind = poll.cluster.behind.find((lag) => lag.replica === replica)?.entries ?? 0;
  return (
    <tr data-replica={replica}>
      <th scope="row">
        {replica}{' '}
        <span class="faint">
          <UserText text={endpoint} />
        </span>
      </th>
      <td data-label="State">
        <span class={`state is-${tone}`}>{text}</span>
      </td>
      <td data-label="Replication">
        {status === null || status.leader === 0 ? '–' : behind === 0 ? 'up to date' : `${formatCount(behind)} writes behind`}
      </td>
      <td data-label="Disk free">{diskFree === undefined ? '–' : <Bytes count={diskFree} />}</td>
      <td data-label="Memory">{examination?.figures['memory-bytes'] === undefined ? '–' : <Memory figures={examination.figures} />}</td>
      <td data-label="Clients">{status === null ? '–' : formatCount(status.connections)}</td>
      <td data-label="Version">{status?.version ?? '–'}</td>
      <td data-label="Uptime">{uptimeMs === undefined ? '–' : duration(uptimeMs)}</td>
    </tr>
  );
}

function Memory({ figures }: { readonly figures: Readonly<Record<string, number>> }): JSX.Element {
  const { 'memory-bytes': used = 0, 'memory-max-bytes': max = 0 } = figures;
  if (max === 0) return <Bytes count={used} />;
  return (
    <span>
      <Bytes count={used} /> of <Bytes count={max} />{' '}
      <meter min={0} max={max} high={0.8 * max} optimum={0} value={used} aria-label="memory in use" />
    </span>
  );
}
