import type { ChannelCredentials } from '@grpc/grpc-js';
import { decodeMessage, type ServerInfo } from '@grove/wire';
import { recordLevel } from './feature-level';
import { methods, openChannel } from './grpc-channel';
import { SessionStream, hostAndPort } from './session-stream';
import { callUnary } from './stub-calls';
import { stubOf } from './stubs';
import { tlsSettingsOf } from './tls';

/** The replica's cluster ID, which is empty while it is starting, or the reason why the call failed. */
export type Greeting = { readonly clusterId: string } | { readonly failure: string };

const NO_BYTES = new Uint8Array(0);
/** The longest wait of any caller. */
export const GREETING_MS_MAX = 10_000;

/** Calls GetServerInfo on a new connection. The caller must limit the wait, and then run the cleanup that this adds to `cleanups`. */
export function greet(endpoint: string, credentials: ChannelCredentials | undefined, cleanups: (() => void)[]): Promise<Greeting> {
  const greetingOf = (info: ServerInfo | null): Greeting => {
    recordLevel(endpoint, info);
    return { clusterId: info?.clusterId ?? '' };
  };
  const address = hostAndPort(endpoint);
  const tls = credentials === undefined ? undefined : tlsSettingsOf(credentials);
  if (address === null || tls === null) {
    const channel = openChannel(endpoint, credentials);
    cleanups.push(() => channel.close());
    const info = callUnary({ channel, endpoint, cluster: null }, stubOf('GetServerInfo'), { fields: {} }, Date.now() + GREETING_MS_MAX);
    return info.then(greetingOf, (error: unknown) => ({ failure: String(error) }));
  }
  return new Promise((resolve) => {
    const onFrame = (response: Uint8Array): void => resolve(greetingOf(decodeMessage('GetServerInfoResponse', response)));
    const events = { onFrame, onClosed: (failure: string) => resolve({ failure }) };
    const call = new SessionStream(endpoint, address, tls, events, [], methods.serverInfo);
    cleanups.push(() => call.close());
    call.send(NO_BYTES);
    call.endRequests();
  });
}
