import type { ChannelCredentials } from '@grpc/grpc-js';
import { ErrorCode } from '@grove/wire';
import { unlessAborted } from './abort-listeners';
import { connected, openChannel } from './grpc-channel';
import { GroveError } from './session';
import { unlessSilent } from './silence-probe';
import { SocketMeter } from './socket-meter';
import { callStream, type Replica, type Stub } from './stub-calls';

export const CONNECT_TIMEOUT_MS = 3_000;

export interface StreamTarget extends Omit<Replica, 'channel'> {
  readonly credentials: ChannelCredentials | undefined;
  readonly connectMs?: number;
  /** Called just before the request is sent. */
  readonly onSend?: () => void;
}

/** Yields at least one response of a call on its own connection. The call may take long, so probes detect a dead replica. */
export async function* probedStream<Request, Response>(
  target: StreamTarget,
  stub: Stub<Request, Response>,
  request: Request,
): AsyncGenerator<Response, void, undefined> {
  const { endpoint, signal, path = '', connectMs = CONNECT_TIMEOUT_MS } = target;
  const meter = new SocketMeter();
  const replica = { ...target, meter, channel: openChannel(endpoint, target.credentials, meter) };
  const responses = callStream(replica, stub, request);
  try {
    await unlessAborted(signal, () => connected(replica.channel, endpoint, Date.now() + connectMs));
    signal?.throwIfAborted();
    target.onSend?.();
    // The probe runs only during these waits, so a slow consumer does not count as silence.
    let next = await unlessSilent(responses.next(), replica, path);
    if (next.done === true) throw new GroveError(ErrorCode.CONNECTIONLOSS, path, `${endpoint} closed the stream without a response`);
    for (; next.done !== true; next = await unlessSilent(responses.next(), replica, path)) yield next.value;
  } finally {
    void responses.return();
    replica.channel.close();
  }
}
