import type { Clock, EngineApi } from '@grove/engine';
import type { Logger, Metrics } from '../telemetry';
import { ErrorCode } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import { callFailure } from './call-failure';
import { clientPort, type ClientPort } from './client-port';
import { clientServices, methodPath } from './client-protocol';
import { clusterChecked } from './cluster-check';
import { containedMethod } from './contained-method';
import { coordinationRoutes, maintenanceRoutes } from './core-routes';
import { noopHandler, type Call, type CallHandler, type Method } from './grpc-call';
import { HealthService } from './health';
import { RedirectingCall } from './redirecting-call';
import { ReflectionService } from './reflection';
import { sessionMethod } from './session-method';
import { StreamLimit } from './stream-limit';
import { unaryMethod, type UnaryRoute, type UnaryRoutes } from './unary-method';
import { watchMethod } from './watch-method';

type Service = (typeof clientServices)[number];

/** The client-facing gRPC server: the grove.v1 services, health checking and reflection. */
export class ClientServer {
  /** The route table, by method name. The names are unique across services. */
  readonly routes = new Map<string, UnaryRoute>();
  private readonly health = new HealthService();
  private readonly reflection: ReflectionService;
  private isRejecting = false;

  constructor(
    private readonly engine: EngineApi,
    private readonly configuration: Configuration,
    private readonly clock: Clock,
    private readonly metrics: Metrics,
    readonly port: ClientPort = clientPort(configuration),
    logger?: Pick<Logger, 'log'>,
  ) {
    const [coordination, maintenance] = clientServices;
    const limit = new StreamLimit(configuration.client.streamsMax, logger);
    this.addMethod(coordination, 'Session', sessionMethod(engine, limit, metrics));
    this.addMethod(coordination, 'Watch', watchMethod(engine, limit, metrics));
    this.addRoutes(coordination, coordinationRoutes(engine, configuration.engine));
    this.addRoutes(maintenance, maintenanceRoutes(engine, configuration.engine));

    this.health.addTo(port);
    this.setServing(false);
    this.reflection = new ReflectionService(port);
  }

  /** Adds rows to the route table, and serves them. */
  addRoutes(service: Service, routes: UnaryRoutes): void {
    for (const [name, route] of Object.entries(routes)) {
      const { handle, bytesMax = this.configuration.engine.maxFrameBytes } = route;
      this.routes.set(name, route);
      this.addMethod(service, name, unaryMethod(name, handle, bytesMax, this.clock, this.metrics));
    }
  }

  /** Serves a method that manages its own call, because it waits or streams without a time limit. */
  addMethod(service: Service, name: string, method: Method): void {
    const redirecting: Method = (call) => (this.isRejecting ? rejectAtShutdown(call) : method(new RedirectingCall(call, this.engine)));
    this.port.add(methodPath(service, name), containedMethod(clusterChecked(this.engine, redirecting)));
  }

  /** Sets the status that the health service reports. */
  setServing(serving: boolean): void {
    for (const service of ['', ...clientServices]) this.health.set(service, serving);
  }

  /** Sends GOAWAY to all clients and serves the calls that still arrive. Resolves when no call remains, or after `msMax` milliseconds. */
  drain(msMax: number): Promise<void> {
    this.reflection.close();
    return this.port.drain(msMax);
  }

  /**
   * Rejects new calls, and waits up to `msMax` for those that began after the drain on connections that it could not notify, such as idle
   * HTTP/1.1 connections. Stopping the engine would leave the outcome of their writes unknown.
   */
  finishCalls(msMax: number): Promise<void> {
    this.isRejecting = true;
    return this.port.drain(msMax);
  }

  /** Waits up to `graceMs` for the last responses to be sent, and closes all connections. */
  close(graceMs: number): Promise<void> {
    this.reflection.close();
    return this.port.close(graceMs);
  }
}

function rejectAtShutdown(call: Call): CallHandler {
  call.fail(callFailure({ code: ErrorCode.CONNECTIONLOSS, message: 'this replica is shutting down' }));
  return noopHandler;
}
