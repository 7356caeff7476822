import {
  Metadata,
  Server,
  ServerCredentials,
  status as grpcStatus,
  type GrpcObject,
  type ServerWritableStream,
  type ServiceClientConstructor,
} from '@grpc/grpc-js';
import { ErrorTrailer, encodeStatusDetails, errorName, grpcStatusOf, isTransient } from '@grove/wire';
import { jsonStubs } from './json-stubs';

/** A request received by a fake replica. */
export interface RecordedRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Takes messages in proto3 JSON, or already encoded. */
export type Reply = ServerWritableStream<RecordedRequest['body'], object>;
export type Respond = (reply: Reply, request: RecordedRequest) => void;

/** A fake replica that responds through a callback and records its requests. */
export class FakeReplica {
  readonly requests: RecordedRequest[] = [];
  endpoint = '';
  private readonly server = new Server();

  static async start(respond: Respond): Promise<FakeReplica> {
    const replica = new FakeReplica();
    const services = Object.values((jsonStubs['grove'] as GrpcObject)['v1'] as GrpcObject) as Partial<ServiceClientConstructor>[];
    for (const [method, definition] of services.flatMap(({ service = {} }) => Object.entries(service))) {
      const responseSerialize = (message: object): Buffer =>
        message instanceof Uint8Array ? Buffer.from(message) : definition.responseSerialize(message);
      const handler = (reply: Reply): void => {
        const request = { method, headers: reply.metadata.getMap(), body: reply.request };
        replica.requests.push(request);
        respond(reply, request);
      };
      // On the wire, a unary call is a stream with one response.
      const asStream = { ...definition, requestStream: false, responseStream: true, responseSerialize };
      replica.server.addService({ [method]: asStream }, { [method]: handler });
    }
    const port = await new Promise<number>((resolve, reject) => {
      replica.server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
        error ? reject(error) : resolve(bound),
      );
    });
    replica.endpoint = `127.0.0.1:${port}`;
    return replica;
  }

  stop(): void {
    this.server.forceShutdown();
  }
}

export const answers =
  (message: object): Respond =>
  (reply) => {
    reply.write(message);
    reply.end();
  };

export const fails =
  (code: number, detail = 'why'): Respond =>
  (reply) => {
    const [grpcCode, reason, metadata] = [grpcStatusOf(code), errorName(code), new Metadata()];
    metadata.set('grpc-status-details-bin', Buffer.from(encodeStatusDetails({ grpcCode, reason, message: `${reason}: ${detail}` })));
    metadata.set(ErrorTrailer.name, reason);
    if (isTransient(code)) metadata.set(ErrorTrailer.retryAfterMs, '0');
    reply.emit('error', { code: grpcCode, details: detail, metadata });
  };

/** Ends the call with the status that a client reports for a broken connection. */
export const disconnects: Respond = (reply) => void reply.emit('error', { code: grpcStatus.UNAVAILABLE, details: 'Connection dropped' });
