import type { ByteCall, CallEvents, Connection } from '@grove/http2';
import { SESSION_METHOD, dialGrove } from './grove-connection';

/** Multiplexes the streams of many sessions over one HTTP/2 connection per replica. */
export class MultiplexedConnections {
  private readonly connections = new Map<string, Connection>();

  constructor(private readonly endpoints: readonly string[]) {}

  /** Opens a Session stream to a random replica. */
  openStream(events: CallEvents): ByteCall {
    const endpoint = this.endpoints[Math.floor(Math.random() * this.endpoints.length)] ?? '';
    const connection = this.connections.get(endpoint) ?? dialGrove(endpoint, undefined, () => this.connections.delete(endpoint));
    this.connections.set(endpoint, connection);
    return connection.call(SESSION_METHOD, endpoint, 'http', events);
  }
}
