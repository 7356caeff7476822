import { ByteReader, ByteWriter, GrpcStatus } from '@grove/wire';
import { methodPath } from './client-protocol';
import { singleRequest, type Call } from './grpc-call';
import type { GrpcServer } from './grpc-server';

const SERVICE = 'grpc.health.v1.Health';
/** Values of the `HealthCheckResponse.ServingStatus` enum in grpc.health.v1. */
const ServingStatus = { serving: 1, notServing: 2, serviceUnknown: 3 } as const;

/**
 * Implements grpc.health.v1. The official health check library is not used because it loads a .proto parser, which would account for a
 * sixth of the startup time.
 */
export class HealthService {
  private readonly statuses = new Map<string, number>();
  private readonly watchers = new Map<Call, string>();

  addTo(server: Pick<GrpcServer, 'add'>): void {
    server.add(
      methodPath(SERVICE, 'Check'),
      singleRequest((request, call) => {
        const name = serviceOf(request);
        const status = name === null ? undefined : this.statuses.get(name);
        if (name === null) call.fail(malformed);
        else if (status === undefined) call.fail({ code: GrpcStatus.NOT_FOUND, details: `unknown service ${name}` });
        else respond(call, response(status));
        return null;
      }),
    );
    server.add(
      methodPath(SERVICE, 'Watch'),
      singleRequest((request, call) => {
        const name = serviceOf(request);
        if (name === null) {
          call.fail(malformed);
          return null;
        }
        this.watchers.set(call, name);
        call.write(response(this.statuses.get(name) ?? ServingStatus.serviceUnknown));
        return { onClose: () => this.watchers.delete(call) };
      }),
    );
    server.add(
      methodPath(SERVICE, 'List'),
      singleRequest((_request, call) => {
        respond(call, list(this.statuses));
        return null;
      }),
    );
  }

  /** Sets a service's status. The empty name means the entire server. */
  set(service: string, serving: boolean): void {
    const status = serving ? ServingStatus.serving : ServingStatus.notServing;
    this.statuses.set(service, status);
    for (const [call, name] of this.watchers) if (name === service) call.write(response(status));
  }
}

const malformed = { code: GrpcStatus.INVALID_ARGUMENT, details: 'malformed HealthCheckRequest' };

function respond(call: Call, message: Uint8Array): void {
  call.write(message);
  call.end();
}

/** Returns the `service` field of a HealthCheckRequest, or null if the message is malformed. */
function serviceOf(request: Uint8Array): string | null {
  const reader = new ByteReader(request);
  let name: Uint8Array = new Uint8Array(0);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) name = reader.bytes();
    else reader.skip();
  }
  return reader.failed ? null : Buffer.from(name).toString();
}

function response(status: number): Uint8Array {
  const writer = new ByteWriter(8);
  writer.integerField(1, status);
  return writer.take();
}

/** Encodes a HealthListResponse. */
function list(statuses: ReadonlyMap<string, number>): Uint8Array {
  const writer = new ByteWriter();
  for (const [name, status] of statuses) {
    const entry = writer.beginMessage(1);
    writer.stringField(1, name);
    const value = writer.beginMessage(2);
    writer.integerField(1, status);
    writer.endMessage(value);
    writer.endMessage(entry);
  }
  return writer.take();
}
