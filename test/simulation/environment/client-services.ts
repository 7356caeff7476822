import type { ClientSink, EngineApi, SessionStream } from '@grove/engine';
import { encodeMessage, decodeMessage } from '@grove/wire';

/** The replica's side of a client connection, which is the part that the gRPC server plays in production. */
export type ClientService = (engine: EngineApi, sink: ClientSink) => SessionStream;

/** Serves the Session stream of the client at this address. */
export function sessionService(address: string): ClientService {
  return (engine, sink) => engine.openStream(sink, { identities: [address] });
}

/** Serves a session as the ZooKeeper front end opens it. */
export const zookeeperService: ClientService = (engine, sink) =>
  engine.openStream(sink, { identities: ['ip:10.0.4.3'], protocol: 'zookeeper' });

/** Serves one KeepAlive call per frame. A failed call ends the connection. */
export const keepAliveService: ClientService = (engine, sink) => ({
  receive: (frame) => {
    const request = decodeMessage('KeepAliveRequest', frame);
    if (request === null) throw new Error('the client sent a malformed KeepAliveRequest');
    engine.keepAlive(request, (result) => (result.ok ? sink.send(encodeMessage('KeepAliveResponse', result.value)) : sink.end()));
  },
  disconnected: () => {},
});
