import { hash } from 'node:crypto';
import type { Engine, EngineOptions, PartSink } from '@grove/engine';
import { createMetrics } from '../telemetry';
import {
  ErrorCode,
  decodeMessage,
  decodeOperation,
  encodeMessage,
  methods,
  visitSessionRequest,
  type Encodable,
  type MethodName,
  type Operation,
  type RequestOf,
  type ResponseOf,
} from '@grove/wire';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import { readConfiguration, type Configuration } from '../configuration/configuration';
import type { Tls } from '../configuration/tls';
import { clientPort } from '../grpc/client-port';
import { methodPath } from '../grpc/client-protocol';
import { ClientServer } from '../grpc/client-server';
import { singleRequest, type Call, type CallHandler, type Method } from '../grpc/grpc-call';
import { PartStream } from '../grpc/part-stream';
import { SystemClock } from '../process/clock';

/** An error code, or an error with its details. */
type Failure = number | { readonly error: number; readonly message?: string; readonly retryAfterMs?: number };

/** What a scripted method does: it sends responses, and then completes, fails or stalls. */
export type Reply<M extends MethodName> = readonly (Encodable<ResponseOf<M>> | Failure | 'stall')[];

/** Replacements for the real methods. If a script returns undefined, the real method serves the call. */
export type Scripts = { [M in MethodName]?: (request: RequestOf<M>) => Reply<M> | undefined };

export interface TestServerOptions {
  /** The size of the cluster. Only replica 1 is served. Default: 1. */
  readonly replicas?: number;
  /** Servers with the same seed have the same cluster ID. */
  readonly seed?: number;
  readonly engine?: Partial<EngineOptions>;
  /** Requires TLS with a client certificate. */
  readonly tls?: Tls;
}

const ignore = (): void => undefined;

/** The `digest` credential of the superuser. */
export const SUPERUSER = 'super:secret';

/**
 * A replica of the engine's `TestCluster` behind the real gRPC front end, on a loopback port. The services that are not part of the core,
 * such as the history, fail with UNIMPLEMENTED unless a test scripts them.
 */
export class TestServer {
  readonly on: Scripts = {};
  /** The calls received, other than Session streams. */
  private readonly calls: { readonly method: MethodName; readonly request: unknown }[] = [];
  /** The scripted calls that have stalled. */
  readonly stalled: PartSink[] = [];
  /** Called before the engine receives an operation of a Session stream. */
  onOperation: (operation: Operation) => void = ignore;
  /** Breaks a Session stream after this many more writes have been applied, before their responses are sent. */
  breakAfterWrites = Infinity;
  breaks = 0;
  readonly engine: Engine;
  private readonly metrics = createMetrics(() => null);
  private readonly server: ClientServer;
  /** Virtual time falls behind on a busy machine, so no session expires because of load. */
  private readonly ticker = setInterval(() => this.cluster.clock.run(1), 1).unref();

  static async start({ replicas = 1, seed, engine, tls }: TestServerOptions = {}): Promise<TestServer> {
    const read = readConfiguration(['--replica', '1', '--members', '1=127.0.0.1:7421', '--data-dir', 'unused'], {}, '', '0');
    if (read.type !== 'configuration') throw new Error('the settings of the test server are invalid');
    const configuration = { ...read.configuration, client: { ...read.configuration.client, tls: tls ?? null, tlsRequire: true } };
    const port = clientPort(configuration);
    const endpoint = `127.0.0.1:${await port.listen('127.0.0.1', 0)}`;
    // Some commands dial the members' client addresses.
    const alone = replicas === 1 && { initialMembers: [{ id: 1, peerAddress: 'r1:7420', clientAddress: endpoint }] };
    const cluster = new TestCluster(replicas, { superuserDigest: `super:${hash('sha1', SUPERUSER, 'base64')}`, ...alone, ...engine }, seed);
    return new TestServer(endpoint, cluster, { ...configuration, engine: cluster.options(1) }, port);
  }

  private constructor(
    readonly endpoint: string,
    readonly cluster: TestCluster,
    configuration: Configuration,
    port: ClientServer['port'],
  ) {
    cluster.start();
    cluster.untilReady();
    this.engine = cluster.replica(1).running;
    const real = new Map<string, Method>();
    const add = port.add.bind(port);
    port.add = (path, method) => void real.set(path, method);
    this.server = new ClientServer(this.engine, configuration, new SystemClock(), this.metrics, port);
    for (const [name, { service }] of Object.entries(methods)) {
      const path = methodPath(service, name);
      const method = real.get(path);
      add(path, name === 'Session' && method ? (call) => this.session(call, method(call)) : this.scripted(name as MethodName, method));
    }
  }

  /** The current znodes by path, without those that Grove reserves. */
  get znodes() {
    const { diagnosis } = this.engine;
    const paths = ['/'];
    for (const parent of paths) {
      const children = diagnosis.childrenUpTo(parent, this.engine.appliedZxid).map((name) => `${parent === '/' ? '' : parent}/${name}`);
      paths.push(...children.filter((path) => path !== '/zookeeper'));
    }
    const read = (path: string) => {
      const result = diagnosis.read({ type: 'getData', path, watch: false });
      // The next read overwrites the data.
      return { ...result, data: Buffer.from(result?.data ?? []) };
    };
    return new Map(paths.map((path) => [path, read(path)]));
  }

  /** The names of the history methods that were called. */
  get historyCalls(): MethodName[] {
    return this.calls.map(({ method }) => method).filter((name) => methods[name].service === 'grove.v1.HistoryService');
  }

  /** Returns the requests that a method has received. */
  requests<M extends MethodName>(name: M): RequestOf<M>[] {
    return this.calls.filter(({ method }) => method === name).map(({ request }) => request as RequestOf<M>);
  }

  async stop(): Promise<void> {
    await this.server.close(0);
    clearInterval(this.ticker);
    this.metrics.stop();
    this.cluster.assertHealthy();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private scripted(name: MethodName, real: Method | undefined): Method {
    return singleRequest((bytes, call) => {
      const request = decodeMessage(`${name}Request`, bytes);
      this.calls.push({ method: name, request });
      const reply = this.on[name]?.(request as never);
      if (reply === undefined && real !== undefined) {
        const handler = real(call);
        handler.onMessage(bytes);
        handler.onEnd();
        return handler;
      }
      const path = request !== null && 'path' in request ? request.path : '';
      return new PartStream(call, ignore, (sink) => this.play(name, reply ?? [ErrorCode.UNIMPLEMENTED], sink), path);
    });
  }

  private play(name: MethodName, reply: Reply<MethodName>, sink: PartSink): { cancel(): void } {
    for (const item of reply) {
      if (item === 'stall') this.stalled.push(sink);
      else if (typeof item === 'number') sink.end(item, 'scripted');
      else if ('error' in item) sink.end(item.error, item.message ?? 'scripted', item.retryAfterMs);
      else sink.send(encodeMessage(`${name}Response`, item));
    }
    if (!reply.includes('stall')) sink.end(ErrorCode.OK, '');
    return { cancel: ignore };
  }

  private session(call: Call, handler: CallHandler): CallHandler {
    const onMessage = (frame: Buffer): void => {
      visitSessionRequest(frame, {
        onOpen: ignore,
        onAttach: ignore,
        onAcknowledged: ignore,
        onPing: ignore,
        onRequest: (bytes, { sequence, operationStart, operationEnd }) => {
          const operation = decodeOperation(bytes, operationStart, operationEnd);
          if (operation !== null) this.onOperation(operation);
          if (sequence > 0) this.breakAfterWrites--;
        },
      });
      const isBreaking = this.breakAfterWrites <= 0;
      if (isBreaking) call.write = ignore;
      handler.onMessage(frame);
      if (!isBreaking) return;
      this.cluster.clock.run(10);
      this.breakAfterWrites = Infinity;
      this.breaks++;
      call.abort();
    };
    return { onMessage, onEnd: () => handler.onEnd(), onClose: () => handler.onClose() };
  }
}

/** Returns the endpoint of a server that has stopped. */
export async function stoppedEndpoint(): Promise<string> {
  await using server = await TestServer.start();
  return server.endpoint;
}
