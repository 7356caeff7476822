import { decodeNewLeader, encodeNumberedRequest } from '@grove/wire';
import { methods, openChannel } from './grpc-channel';
import { callOf } from './membership';
import type { MembershipOptions } from './membership';
import { channelCredentials } from './tls';
import { ask } from './unary';

/**
 * Lets another replica lead, and answers which one does. `endpoint`: of the leader; `to`: 0 for the one that is least behind. Rejects with a GroveError: NOAUTH where a
 * superuser is set, and this is none.
 */
export async function transferLeadership(endpoint: string, to = 0, options: MembershipOptions = {}): Promise<number> {
  const channel = openChannel(endpoint, channelCredentials(options));
  try {
    return await ask(
      channel,
      endpoint,
      methods.transferLeadership,
      encodeNumberedRequest(to, await callOf(options)),
      decodeNewLeader,
      options.timeoutMs,
    );
  } finally {
    channel.close();
  }
}
