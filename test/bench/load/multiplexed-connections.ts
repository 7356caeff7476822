import type { ByteCall, CallEvents, Connection } from '@grove/http2';
import { SESSION_METHOD, dialGrove } from './grove-connection';

/** Multiplexes the streams of many sessions over one HTTP/2 connection per replica. */
export class MultiplexedConnections {
  private readonly connections = new Map<string, Connection>();

  constructor(readonly endpoints: readonly string[]) {}

  /** Opens a Session stream to a replica. */
  openStream(endpoint: string, events: CallEvents): ByteCall {
    const connection = this.connections.getOrInsertComputed(endpoint, () =>
      dialGrove(endpoint, undefined, () => this.connections.delete(endpoint)),
    );
    return connection.call(SESSION_METHOD, endpoint, 'http', events);
  }
}
