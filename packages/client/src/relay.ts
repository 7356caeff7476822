import {
  ErrorCode,
  decodeExamination,
  decodeGetHistoryInfoResponse,
  decodeMembership,
  decodeNewLeader,
  decodeRelayResponse,
  decodeSessionsPage,
  decodeStatusResponse,
  decodeTraffic,
  encodeExamineRequest,
  encodeGetHistoryInfoRequest,
  encodeListMembersRequest,
  encodeListSessionsRequest,
  encodeNumberedRequest,
  encodeRelayRequest,
} from '@grove/wire';
import type { CallOptions, Examination, HistoryInfo, Membership, RelayedMethod } from '@grove/wire';
import type { ReplicaStatus, SessionDetails, Traffic } from '@grove/wire';
import { authenticatedCall } from './authenticated-call';
import type { SessionsFilter } from './diagnostics';
import { methods } from './grpc-channel';
import type { MembershipOptions } from './membership';
import { GroveError } from './session';
import { brandError } from './session/error-brand';

const RELAY_METHOD = '/grove.v1.DiagnosticsService/Relay';

/** The calls that are addressed to one replica. Each has the options and errors of the function with the same name. */
export interface ReplicaCalls {
  /** Returns the replica's status. */
  status(options?: MembershipOptions): Promise<ReplicaStatus>;
  /** Runs the replica's health checks. */
  examine(options?: MembershipOptions): Promise<Examination>;
  /** Lists the cluster's sessions, with connection details for the sessions that are connected to the replica. */
  listSessions(filter?: SessionsFilter, options?: MembershipOptions): Promise<readonly SessionDetails[]>;
  /** Lists the replica's busiest clients and paths. */
  listTraffic(limit?: number, options?: MembershipOptions): Promise<Traffic>;
  /** Reports a successful scheduled backup to the replica. */
  recordBackup(options?: MembershipOptions): Promise<void>;
  /** Returns the history that the replica retains. */
  historyInfo(options?: MembershipOptions): Promise<HistoryInfo>;
  /** Transfers leadership from the replica, which must be the leader, and returns the new leader's ID. */
  transferLeadership(to?: number, options?: MembershipOptions): Promise<number>;
}

/**
 * Thrown if the relaying replica responded, but the member did not. The code is CONNECTIONLOSS if the member is unreachable,
 * OPERATIONTIMEOUT if it did not respond in time, and UNIMPLEMENTED if the request cannot be relayed to it.
 */
export class RelayError extends GroveError {}
brandError(RelayError, 'RelayError');

const failureCodes = {
  unreachable: ErrorCode.CONNECTIONLOSS,
  timeout: ErrorCode.OPERATIONTIMEOUT,
  unsupported: ErrorCode.UNIMPLEMENTED,
} as const;

/**
 * Returns the calls for member `replica`, relayed by the replica at `endpoint` (`host:port`). Use them if the member's own address is not
 * reachable. The calls throw a {@link RelayError} if the member does not answer.
 */
export function relayedCalls(endpoint: string, replica: number): ReplicaCalls {
  const relay = async <T>(
    method: RelayedMethod,
    encode: (call: CallOptions) => Uint8Array,
    decode: (bytes: Uint8Array) => T | null,
    options: MembershipOptions = {},
  ): Promise<T> => {
    const wrap = (call: CallOptions): Uint8Array => encodeRelayRequest({ replica, method, request: encode(call) });
    const outcome = await authenticatedCall(endpoint, RELAY_METHOD, wrap, decodeRelayResponse, options, method === 'TransferLeadership');
    if ('failure' in outcome) throw new RelayError(failureCodes[outcome.failure.kind], '', outcome.failure.reason);
    const value = outcome.method === method ? decode(outcome.response) : null;
    if (value === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, '', `${endpoint} sent a response that could not be decoded`);
    return value;
  };
  return {
    status: (options) => relay('Status', () => new Uint8Array(0), decodeStatusResponse, options),
    examine: (options) => relay('Examine', encodeExamineRequest, decodeExamination, options),
    listSessions: async ({ sessionId = 0, owningBelow = '' } = {}, options) => {
      const found: SessionDetails[] = [];
      for (let afterSessionId = 0; ;) {
        const query = { sessionId, owningBelow, limit: 0, afterSessionId };
        const page = await relay('ListSessions', (call) => encodeListSessionsRequest(query, call), decodeSessionsPage, options);
        found.push(...page.sessions);
        if (page.nextAfter <= afterSessionId) return found;
        afterSessionId = page.nextAfter;
      }
    },
    listTraffic: (limit = 20, options) => relay('ListTraffic', (call) => encodeNumberedRequest(limit, call), decodeTraffic, options),
    recordBackup: (options) => relay('RecordBackup', encodeExamineRequest, () => undefined, options),
    historyInfo: (options) =>
      relay(
        'GetHistoryInfo',
        (call) => encodeGetHistoryInfoRequest({ ...call, allowReadOnly: true }),
        decodeGetHistoryInfoResponse,
        options,
      ),
    transferLeadership: (to = 0, options) =>
      relay('TransferLeadership', (call) => encodeNumberedRequest(to, call), decodeNewLeader, options),
  };
}

/**
 * Returns the members as the replica at `endpoint` (`host:port`) knows them, which may be out of date. Unlike {@link listMembers}, this
 * call does not contact the leader. Default timeout: 5,000 ms.
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT.
 */
export function localMembers(endpoint: string, options: MembershipOptions = {}): Promise<Membership> {
  const encode = (call: CallOptions): Uint8Array => encodeListMembersRequest({ ...call, allowReadOnly: true });
  return authenticatedCall(endpoint, methods.listMembers, encode, decodeMembership, options);
}
