import type { ChannelCredentials, Client } from '@grpc/grpc-js';
import { openChannel } from './grpc-channel';
import { currentCredentials } from './tls';

/** The connections of a long-lived caller. It stays with the replica that answered last, so an unresponsive one delays only one call. */
export class ReplicaPool {
  private order: readonly string[];
  private readonly open = new Map<string, { readonly channel: Client; readonly tls: ChannelCredentials | undefined }>();

  constructor(
    endpoints: readonly string[],
    readonly credentials: ChannelCredentials | undefined,
  ) {
    this.order = endpoints;
  }

  /** Returns the endpoints. Those that have failed most recently come last. */
  readonly endpoints = (): readonly string[] => this.order;

  /** Demotes an endpoint. Its next call uses a new connection, which has no backoff to wait for. */
  readonly onFailure = (endpoint: string): void => {
    this.disconnect(endpoint);
    if (this.order.includes(endpoint)) this.order = [...this.order.filter((other) => other !== endpoint), endpoint];
  };

  /** Returns the channel to an endpoint. It is replaced after the TLS files have changed. */
  channelTo(endpoint: string): Client {
    const tls = this.credentials && currentCredentials(this.credentials);
    if (this.open.get(endpoint)?.tls !== tls) this.disconnect(endpoint);
    const channel = this.open.get(endpoint)?.channel ?? openChannel(endpoint, this.credentials);
    this.open.set(endpoint, { channel, tls });
    return channel;
  }

  /** Calls that the replica has already received continue. */
  disconnect(endpoint: string): void {
    this.open.get(endpoint)?.channel.close();
    this.open.delete(endpoint);
  }

  close(): void {
    for (const endpoint of this.open.keys()) this.disconnect(endpoint);
  }
}
