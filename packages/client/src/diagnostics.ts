import {
  decodeExamination,
  decodeSessionsPage,
  decodeTraffic,
  encodeExamineRequest,
  encodeListSessionsRequest,
  encodeNumberedRequest,
} from '@grove/wire';
import type { Examination, SessionDetails, Traffic } from '@grove/wire';
import { checkOptions } from './argument-checks';
import { authenticatedCall } from './authenticated-call';
import { methods, openChannel } from './grpc-channel';
import { buildCallOptions } from './membership';
import type { MembershipOptions } from './membership';
import { sessionsFilterTypes } from './option-types';
import { channelCredentials } from './tls';
import { ANSWER_MS, unaryCall } from './unary';

/** Selects the sessions that {@link listSessions} returns. */
export interface SessionsFilter {
  /** Return only this session. Default: all sessions. */
  readonly sessionId?: number;
  /** Return only sessions that own an ephemeral znode at or below this path. Default: all sessions. */
  readonly owningBelow?: string;
}

/**
 * Runs the health checks of the replica at `endpoint` (`host:port`). Default timeout: 5,000 ms.
 * @throws {@link GroveError} CONNECTIONLOSS, OPERATIONTIMEOUT, or NOAUTH if the cluster has a superuser and the caller is not a superuser.
 */
export function examine(endpoint: string, options: MembershipOptions = {}): Promise<Examination> {
  return authenticatedCall(endpoint, methods.examine, encodeExamineRequest, decodeExamination, options);
}

/**
 * Lists the cluster's sessions, with connection details for the sessions that are connected to `endpoint`. `timeoutMs` (default: 5,000)
 * applies to each page of results. Throws the same errors as {@link examine}.
 */
export async function listSessions(
  endpoint: string,
  filter: SessionsFilter = {},
  options: MembershipOptions = {},
): Promise<readonly SessionDetails[]> {
  checkOptions(filter, sessionsFilterTypes);
  const { sessionId = 0, owningBelow = '' } = filter;
  const channel = openChannel(endpoint, channelCredentials(options));
  const found: SessionDetails[] = [];
  try {
    for (let afterSessionId = 0; ;) {
      const deadlineMs = Date.now() + (options.timeoutMs ?? ANSWER_MS);
      const request = encodeListSessionsRequest({ sessionId, owningBelow, limit: 0, afterSessionId }, await buildCallOptions(options));
      const page = await unaryCall(channel, endpoint, methods.listSessions, request, decodeSessionsPage, deadlineMs - Date.now(), options);
      found.push(...page.sessions);
      if (page.nextAfter <= afterSessionId) return found;
      afterSessionId = page.nextAfter;
    }
  } finally {
    channel.close();
  }
}

/**
 * Lists the busiest clients and paths on a replica over the last 30 to 60 seconds, up to `limit` (default: 20) of each.
 * Throws the same errors as {@link examine}.
 */
export function listTraffic(endpoint: string, limit = 20, options: MembershipOptions = {}): Promise<Traffic> {
  return authenticatedCall(endpoint, methods.listTraffic, (call) => encodeNumberedRequest(limit, call), decodeTraffic, options);
}

/**
 * Reports to the replica at `endpoint` (`host:port`) that a scheduled backup has just been stored and verified. Call it for every replica.
 * Throws the same errors as {@link examine}.
 */
export async function recordBackup(endpoint: string, options: MembershipOptions = {}): Promise<void> {
  // RecordBackupRequest has the same single field as ExamineRequest.
  await authenticatedCall(endpoint, methods.recordBackup, encodeExamineRequest, () => true, options);
}
