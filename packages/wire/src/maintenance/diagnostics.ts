import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';
import type { ClusterMember } from './membership';
import { fromStatusMessage, toStatusMessage } from './replica-status';
import type { ReplicaStatus } from './replica-status';

export * from './relay';

/** Codecs for ListSessions and Examine of proto/grove/v1/diagnostics.proto. */

/** 18 bits of a base64 hash. */
const FINGERPRINT_CHARACTERS = 3;

export interface SessionsQuery {
  /** The ID of the session to return, or 0 for all sessions. */
  readonly sessionId: number;
  /** Selects only sessions that own an ephemeral znode at or below this path. If empty, no filter is applied. */
  readonly owningBelow: string;
  /** The maximum number of sessions to return. 0 selects the server's maximum page size. */
  readonly limit: number;
  readonly afterSessionId: number;
}

/** A session as seen by one replica, returned by {@link listSessions}. */
export interface SessionDetails {
  /** The session ID. */
  readonly sessionId: number;
  /** The session timeout, in milliseconds. */
  readonly timeoutMs: number;
  /** The client's `host:port`, or only its host. Empty if unknown. */
  readonly address: string;
  /** The name that the client sent to the queried replica. Absent if it sent none. The client chooses it, so it is not an identity. */
  readonly clientName?: string;
  /** The session's authenticated names and its address, such as `user:alice` and `ip:10.0.0.5`. Absent before version 0.5.0. */
  readonly identities?: readonly string[];
  /** The client's protocol: `grpc` or `zookeeper`. Empty if the session has no stream to the queried replica. */
  readonly protocol: string;
  /**
   * The time since the session was last active on the queried replica, in milliseconds. Null if the session has never been active on that
   * replica.
   */
  readonly silentMs: number | null;
  /** The number of outstanding requests on the session's stream to the queried replica. */
  readonly outstandingRequests: number;
  /** The number of watches on the session's stream to the queried replica. */
  readonly watches: number;
  /** The number of ephemeral znodes that the session owns, limited to the `owningBelow` subtree if that is set. */
  readonly ephemerals: number;
  /** The paths of the session's first 100 ephemeral znodes. */
  readonly paths: readonly string[];
}

export interface SessionsPage {
  /** The sessions in this page, sorted by session ID. */
  readonly sessions: readonly SessionDetails[];
  /** The value to pass as `afterSessionId` to request the next page; 0 on the last page. */
  readonly nextAfter: number;
}

const severities = ['note', 'warning', 'problem'] as const;
/** The severity of a finding: informational (`note`), likely to become a problem (`warning`), or already a problem (`problem`). */
export type Severity = (typeof severities)[number];

/** A condition that an operator should review. */
export interface Finding {
  /** How urgent the finding is. */
  readonly severity: Severity;
  /** A stable, machine-readable name, such as `disk-slow`. */
  readonly name: string;
  /** A one-sentence description of the problem. */
  readonly problem: string;
  /** The recommended action, including a command if there is one. */
  readonly remedy: string;
  /** True if the finding applies to the entire cluster rather than to the reporting replica. */
  readonly ofCluster: boolean;
}

/** A replica's health report, returned by {@link examine}. */
export interface Examination {
  /** The replica's status. */
  readonly status: ReplicaStatus;
  /** Current and impending problems; empty if there are none. */
  readonly findings: readonly Finding[];
  /** The replica's wall clock, in milliseconds since the Unix epoch. */
  readonly clockMs: number;
  /** The replica's measurements, as integers keyed by name. Each name ends with the unit of the measurement. */
  readonly figures: Readonly<Record<string, number>>;
  /** The cluster's members, according to the log entries that this replica has applied. */
  readonly members: readonly ClusterMember[];
  /** The IDs of the other members that are reachable and caught up. Only the leader reports this list. */
  readonly inStep: readonly number[];
  /** The highest feature level that the replica's version supports. */
  readonly featureLevelSupported: number;
  /**
   * The settings that decide whether ZooKeeper's clients can use the replica, keyed by flag without its dashes. Absent if the replica's
   * version does not report them.
   */
  readonly settings?: Readonly<Record<string, string>>;
  /** The CAs that issue peer certificates, in PEM format. Absent without peer TLS, or if the replica's version does not report them. */
  readonly peerCas?: readonly string[];
}

/** Returns the form in which `Examination.settings` has `--superuser-digest`. It is too short to reveal the password. */
export function digestFingerprint(digest: string): string {
  return digest.slice(0, digest.lastIndexOf(':') + 1 + FINGERPRINT_CHARACTERS);
}

/** Returns null if the input is malformed. */
export function decodeListSessionsRequest(
  bytes: Uint8Array,
): { readonly query: SessionsQuery; readonly call: Required<CallOptions> } | null {
  const message = messageCodec.decode('ListSessionsRequest', bytes);
  if (message === null) return null;
  const { call, ...query } = message;
  return { query, call };
}

export function encodeExamination(examination: Examination): Uint8Array {
  const findings = examination.findings.map((finding) => ({ ...finding, severity: severities.indexOf(finding.severity) + 1 }));
  return messageCodec.encode('ExamineResponse', {
    settings: {},
    peerCas: [],
    ...examination,
    status: toStatusMessage(examination.status),
    findings,
  });
}

/** Returns null if the input is malformed. */
export function decodeExamination(bytes: Uint8Array): Examination | null {
  const message = messageCodec.decode('ExamineResponse', bytes);
  if (message === null || message.status === null) return null;
  const findings = message.findings.map((finding) => ({ ...finding, severity: severityOf(finding.severity) }));
  const { settings, peerCas, ...otherFields } = message;
  return {
    ...otherFields,
    status: fromStatusMessage(message.status),
    findings,
    ...(Object.keys(settings).length > 0 && { settings }),
    ...(peerCas.length > 0 && { peerCas }),
  };
}

/** Treats an unknown severity as the most severe. */
function severityOf(number: number): Severity {
  return number === 0 ? 'note' : (severities[number - 1] ?? 'problem');
}
