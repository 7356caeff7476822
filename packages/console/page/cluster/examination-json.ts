import type { ClusterMember, Examination, Finding, ReplicaStatus, SessionDetails, Severity, Traffic, TrafficShare } from '@grove/wire';

/**
 * Converts JSON responses of MaintenanceService and DiagnosticsService to Grove's internal types. In proto3 JSON, 64-bit integers are
 * strings and default values are omitted.
 */

type Integer = string | number;
type Json<Message, Texts extends keyof Message = never> = {
  readonly [Field in keyof Message]?: Field extends Texts ? Message[Field] : Integer;
};

export type MemberJson = Partial<ClusterMember>;
export type StatusJson = Json<Omit<ReplicaStatus, 'observer' | 'role' | 'digest' | 'version' | 'clusterId'>> & {
  readonly clusterId?: string;
  readonly role?: string;
  readonly digest?: string;
  readonly version?: string;
  readonly observer?: boolean;
};
type FindingJson = Partial<Omit<Finding, 'severity'>> & { readonly severity?: string };
export interface ExaminationJson {
  readonly status?: StatusJson;
  readonly findings?: readonly FindingJson[];
  readonly clockMs?: Integer;
  readonly figures?: Readonly<Record<string, Integer>>;
  readonly members?: readonly MemberJson[];
  readonly inStep?: readonly number[];
  readonly featureLevelSupported?: number;
}
export type SessionJson = Json<SessionDetails, 'address' | 'clientName' | 'identities' | 'protocol' | 'paths'>;
type ShareJson = Json<Omit<TrafficShare, 'sessionIds'>, 'name' | 'clientName'> & { readonly sessionIds?: readonly Integer[] };
export interface TrafficJson {
  readonly periodMs?: Integer;
  readonly clients?: readonly ShareJson[];
  readonly paths?: readonly ShareJson[];
  readonly total?: ShareJson;
}

const roles: Readonly<Record<string, ReplicaStatus['role']>> = {
  ROLE_LEADER: 'leader',
  ROLE_FOLLOWER: 'follower',
  ROLE_LEARNER: 'learner',
  ROLE_CANDIDATE: 'candidate',
};
const severities: Readonly<Record<string, Severity>> = {
  SEVERITY_NOTE: 'note',
  SEVERITY_WARNING: 'warning',
  SEVERITY_PROBLEM: 'problem',
};

export function memberOf({
  replica = 0,
  voter = false,
  peerAddress = '',
  clientAddress = '',
  incarnation = '',
  ...otherFields
}: MemberJson): ClusterMember {
  return { replica, voter, peerAddress, clientAddress, incarnation, ...otherFields };
}

export function statusOf(json: StatusJson): ReplicaStatus {
  const number = (value: Integer | undefined): number => Number(value ?? 0);
  return {
    replica: number(json.replica),
    role: roles[json.role ?? ''] ?? 'candidate',
    term: number(json.term),
    leader: number(json.leader),
    commitIndex: number(json.commitIndex),
    appliedIndex: number(json.appliedIndex),
    digest: json.digest ?? '',
    digestZxid: number(json.digestZxid),
    historyFirstZxid: number(json.historyFirstZxid),
    znodes: number(json.znodes),
    watches: number(json.watches),
    sessions: number(json.sessions),
    connections: number(json.connections),
    version: json.version ?? '',
    pid: number(json.pid),
    featureLevel: number(json.featureLevel),
    observer: json.observer ?? false,
    ...(json.clusterId !== undefined && { clusterId: json.clusterId }),
  };
}

export function examinationOf(json: ExaminationJson): Examination {
  return {
    status: statusOf(json.status ?? {}),
    findings: (json.findings ?? []).map(findingOf),
    clockMs: Number(json.clockMs ?? 0),
    figures: Object.fromEntries(Object.entries(json.figures ?? {}).map(([name, value]) => [name, Number(value)])),
    members: (json.members ?? []).map(memberOf),
    inStep: json.inStep ?? [],
    featureLevelSupported: json.featureLevelSupported ?? 0,
  };
}

function findingOf({ severity = '', name = '', problem = '', remedy = '', ofCluster = false }: FindingJson): Finding {
  // Treat an unknown severity as the most severe.
  return { severity: severities[severity] ?? 'problem', name, problem, remedy, ofCluster };
}

export function sessionOf(json: SessionJson): SessionDetails {
  return {
    sessionId: Number(json.sessionId ?? 0),
    timeoutMs: Number(json.timeoutMs ?? 0),
    address: json.address ?? '',
    ...clientNameOf(json.clientName),
    ...(json.identities !== undefined && { identities: json.identities }),
    protocol: json.protocol ?? '',
    silentMs: json.silentMs === undefined ? null : Number(json.silentMs),
    outstandingRequests: Number(json.outstandingRequests ?? 0),
    watches: Number(json.watches ?? 0),
    ephemerals: Number(json.ephemerals ?? 0),
    paths: json.paths ?? [],
  };
}

export function trafficOf({ periodMs = 0, clients = [], paths = [], total = {} }: TrafficJson): Traffic {
  return { periodMs: Number(periodMs), clients: clients.map(shareOf), paths: paths.map(shareOf), total: shareOf(total) };
}

function shareOf({ name = '', reads = 0, writes = 0, requestBytes = 0, error = 0, sessionIds = [], clientName }: ShareJson): TrafficShare {
  return {
    name,
    reads: Number(reads),
    writes: Number(writes),
    requestBytes: Number(requestBytes),
    error: Number(error),
    sessionIds: sessionIds.map(Number),
    ...clientNameOf(clientName),
  };
}

function clientNameOf(clientName = ''): { readonly clientName?: string } {
  return clientName === '' ? {} : { clientName };
}
