import {
  decodeExamination,
  decodeSessionsPage,
  decodeTraffic,
  encodeExamineRequest,
  encodeListSessionsRequest,
  encodeNumberedRequest,
} from '@grove/wire';
import type { Examination, SessionDetails, Traffic } from '@grove/wire';
import { methods, openChannel } from './grpc-channel';
import { callOf } from './membership';
import type { MembershipOptions } from './membership';
import { channelCredentials } from './tls';
import { ask } from './unary';

export interface SessionsFilter {
  readonly sessionId?: number;
  /** Only those that own an ephemeral znode at or below this path. */
  readonly owningBelow?: string;
}

/** How a replica is by its own judgement. `endpoint`: host:port. Rejects with a GroveError: NOAUTH where a superuser is set, and this is none. */
export async function examine(endpoint: string, options: MembershipOptions = {}): Promise<Examination> {
  const channel = openChannel(endpoint, channelCredentials(options));
  try {
    return await ask(channel, endpoint, methods.examine, encodeExamineRequest(await callOf(options)), decodeExamination, options.timeoutMs);
  } finally {
    channel.close();
  }
}

/** The sessions of the cluster with what this replica knows of them. `timeoutMs` is for each part of the list. Rejects as `examine` does. */
export async function listSessions(
  endpoint: string,
  { sessionId = 0, owningBelow = '' }: SessionsFilter = {},
  options: MembershipOptions = {},
): Promise<readonly SessionDetails[]> {
  const channel = openChannel(endpoint, channelCredentials(options));
  const found: SessionDetails[] = [];
  try {
    for (let afterSessionId = 0; ;) {
      const request = encodeListSessionsRequest({ sessionId, owningBelow, limit: 0, afterSessionId }, await callOf(options));
      const page = await ask(channel, endpoint, methods.listSessions, request, decodeSessionsPage, options.timeoutMs);
      found.push(...page.sessions);
      if (page.nextAfter <= afterSessionId) return found;
      afterSessionId = page.nextAfter;
    }
  } finally {
    channel.close();
  }
}

/** Who asks for most at this replica, and for what, in the last minute or half of it; `limit`: of clients, and of paths. Rejects as `examine` does. */
export async function listTraffic(endpoint: string, limit = 20, options: MembershipOptions = {}): Promise<Traffic> {
  const channel = openChannel(endpoint, channelCredentials(options));
  try {
    const request = encodeNumberedRequest(limit, await callOf(options));
    return await ask(channel, endpoint, methods.listTraffic, request, decodeTraffic, options.timeoutMs);
  } finally {
    channel.close();
  }
}
