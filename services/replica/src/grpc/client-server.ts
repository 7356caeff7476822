import type { Clock, EngineApi } from '@grove/engine';
import type { CallEvents } from '@grove/http2';
import type { Logger, Metrics } from '@grove/telemetry';
import type { Configuration } from '../configuration/configuration';
import { ClientFrontEnd } from './client-front-end';
import { clientPort, type ClientPort } from './client-port';
import { clientServices, methodPath } from './client-protocol';
import { clusterChecked } from './cluster-check';
import { containedMethod } from './contained-method';
import type { Method } from './grpc-call';
import type { NonGrpcRequest } from './grpc-server';
import { HealthService } from './health';
import { IMPORT_EXTRA_BYTES, maintenanceCalls } from './maintenance';
import { ReflectionService } from './reflection';
import { sessionCalls } from './session-calls';
import { StreamLimit } from './stream-limit';
import { operationCalls } from './unary-front-end';
import { unaryMethod } from './unary-method';
import { watchMethod } from './watch-front-end';

/** The client-facing gRPC server: the grove.v1 services, health checking and reflection. */
export class ClientServer {
  private readonly health = new HealthService();
  private readonly reflection: ReflectionService;

  constructor(
    private readonly engine: EngineApi,
    configuration: Configuration,
    clock: Clock,
    metrics: Metrics,
    private readonly server: ClientPort = clientPort(configuration),
    logger?: Pick<Logger, 'log'>,
  ) {
    const messageBytesMax = configuration.engine.maxFrameBytes;
    const [coordination, maintenance] = clientServices;
    const limit = new StreamLimit(configuration.client.streamsMax, logger);
    this.addMethod(methodPath(coordination, 'Session'), new ClientFrontEnd(engine, limit, metrics).open);
    this.addMethod(methodPath(coordination, 'Watch'), watchMethod(engine, limit, metrics));
    for (const [name, handler] of Object.entries({ ...operationCalls(engine), ...sessionCalls(engine, configuration.engine) })) {
      this.addMethod(methodPath(coordination, name), unaryMethod(name, handler, messageBytesMax, clock, metrics));
    }
    for (const [name, handler] of Object.entries(maintenanceCalls(engine))) {
      const bytesMax = messageBytesMax + (name === 'ImportState' ? IMPORT_EXTRA_BYTES : 0);
      this.addMethod(methodPath(maintenance, name), unaryMethod(name, handler, bytesMax, clock, metrics));
    }

    this.health.addTo(this.server);
    this.setServing(false);
    this.reflection = new ReflectionService(this.server);
  }

  /** Registers the methods of a service that is implemented elsewhere. */
  add(service: (typeof clientServices)[number], methods: Readonly<Record<string, Method>>): void {
    for (const [name, method] of Object.entries(methods)) this.addMethod(methodPath(service, name), method);
  }

  /** Sets the handler for non-gRPC requests on this port. */
  serveNonGrpc(take: (request: NonGrpcRequest) => CallEvents): void {
    this.server.serveNonGrpc(take);
  }

  /** Sets the status that the health service reports. */
  setServing(serving: boolean): void {
    for (const service of ['', ...clientServices]) this.health.set(service, serving);
  }

  /** Starts listening and returns the bound port. */
  listen(host: string, port: number): Promise<number> {
    return this.server.listen(host, port);
  }

  /** Accepts connections but does not serve them until `open` is called. */
  hold(): void {
    this.server.hold();
  }

  open(): void {
    this.server.open();
  }

  /** Keeps serving, but disables HTTP/1.1 keep-alive so that HTTP/1.1 clients reconnect to another replica. */
  disableKeepAlive(): void {
    this.server.disableKeepAlive();
  }

  /** Sends GOAWAY to all clients and serves the calls that still arrive. Resolves when no call remains, or after `msMax` milliseconds. */
  drain(msMax: number): Promise<void> {
    this.reflection.close();
    return this.server.drain(msMax);
  }

  /** Rejects new calls and waits up to `graceMs` for active ones. */
  close(graceMs: number): Promise<void> {
    this.reflection.close();
    return this.server.close(graceMs);
  }

  private addMethod(path: string, method: Method): void {
    this.server.add(path, containedMethod(clusterChecked(this.engine, method)));
  }
}
