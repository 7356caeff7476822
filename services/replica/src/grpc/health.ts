import { GrpcStatus, decodeMessage, encodeMessage, type ServingStatus } from '@grove/wire';
import { methodPath } from './client-protocol';
import { singleRequest, type Call } from './grpc-call';
import type { GrpcServer } from './grpc-server';

const SERVICE = 'grpc.health.v1.Health';

/**
 * Implements grpc.health.v1. The official health check library is not used because it loads a .proto parser, which would account for a
 * sixth of the startup time.
 */
export class HealthService {
  private readonly statuses = new Map<string, ServingStatus>();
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
        call.write(response(this.statuses.get(name) ?? 'serviceUnknown'));
        return { onClose: () => this.watchers.delete(call) };
      }),
    );
    server.add(
      methodPath(SERVICE, 'List'),
      singleRequest((_request, call) => {
        const statuses = Object.fromEntries([...this.statuses].map(([name, status]) => [name, { status }]));
        respond(call, encodeMessage('health.HealthListResponse', { statuses }));
        return null;
      }),
    );
  }

  /** Sets a service's status. The empty name means the entire server. */
  set(service: string, serving: boolean): void {
    const status = serving ? 'serving' : 'notServing';
    this.statuses.set(service, status);
    for (const [call, name] of this.watchers) if (name === service) call.write(response(status));
  }
}

const malformed = { code: GrpcStatus.INVALID_ARGUMENT, details: 'malformed HealthCheckRequest' };

function respond(call: Call, message: Uint8Array): void {
  call.write(message);
  call.end();
}

function serviceOf(request: Uint8Array): string | null {
  return decodeMessage('health.HealthCheckRequest', request)?.service ?? null;
}

function response(status: ServingStatus): Uint8Array {
  return encodeMessage('health.HealthCheckResponse', { status });
}
