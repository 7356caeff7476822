import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { join } from 'node:path';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { loadSync, type MethodDefinition, type ServiceDefinition } from '@grpc/proto-loader';
import type { GroveCluster, GroveClusterOptions } from '../../cluster/grove-cluster';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { tuningEnvironment } from '../../cluster/tuning';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

/** Longer than a test, so that no session expires and no wait ends. */
export const LONG_MS = 600_000;
export const signer = new TestSigner('https://issuer.example');

const protoDirectory = join(repositoryRoot, 'proto');
const protoFiles = readdirSync(join(protoDirectory, 'grove', 'v1')).filter((name) => name.endsWith('.proto'));
const definitions = loadSync(
  protoFiles.map((name) => `grove/v1/${name}`),
  { includeDirs: [protoDirectory], longs: Number },
);
/** Every public RPC, by name. */
export const RPCS = new Map(
  Object.values(definitions).flatMap((definition) => ('format' in definition ? [] : Object.entries<ServiceDefinition[string]>(definition))),
);
const { field: requestFields } = (definitions['grove.v1.Request'] as { type: { field: { name: string; type: string }[] } }).type;
/** The operations of a Session stream. */
export const SESSION_OPERATIONS = requestFields.filter(({ type }) => type === 'TYPE_MESSAGE').map(({ name }) => name);

/** The fields of responses that the tests read. */
export interface Response {
  readonly sessionId?: number;
  readonly sessionSecret?: Buffer;
  readonly token?: number;
  readonly consistent?: boolean;
  readonly items?: readonly { readonly started?: object; readonly answer?: Failure; readonly ended?: Failure }[];
}

interface Failure {
  readonly code?: number;
  readonly message?: string;
}

export interface CallOptions {
  /** A bearer token for the `authorization` header. */
  readonly token?: string;
  readonly connection?: ClientHttp2Session;
}

/** One gRPC call. It is much lighter than a client library's, and never retries. */
export class RawCall {
  private readonly responses: Response[] = [];
  private input = Buffer.alloc(0);
  private status: string | null = null;
  private wake = (): void => undefined;

  constructor(
    private readonly method: MethodDefinition<object, object>,
    readonly stream: ClientHttp2Stream,
    onEnd: (status: string) => void,
  ) {
    const takeStatus = (headers: IncomingHttpHeaders): void => {
      if (headers['grpc-status'] === undefined) return;
      this.status = `${method.path}: status ${String(headers['grpc-status'])} ${decodeURIComponent(String(headers['grpc-message'] ?? ''))}`;
      onEnd(this.status);
      this.wake();
    };
    stream.on('response', takeStatus).on('trailers', takeStatus);
    stream.on('error', ({ message }: Error) => takeStatus({ 'grpc-status': message }));
    stream.on('data', (piece: Buffer) => {
      this.input = Buffer.concat([this.input, piece]);
      for (let end; this.input.length >= 5 && this.input.length >= (end = 5 + this.input.readUInt32BE(1));) {
        this.responses.push(method.responseDeserialize(this.input.subarray(5, end)));
        this.input = this.input.subarray(end);
      }
      this.wake();
    });
  }

  send(request: object): this {
    const message = this.method.requestSerialize(request);
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    this.stream.write(Buffer.concat([prefix, message]));
    return this;
  }

  /** Returns the next response, or throws the status if the call has ended. */
  async next(): Promise<Response> {
    for (;;) {
      const response = this.responses.shift();
      if (response !== undefined) return response;
      if (this.status !== null) throw new Error(this.status);
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
  }
}

/** A replica whose memory can be measured, and a client of it. */
export class MeasuredReplica {
  /** The statuses of the calls that were meant to stay open, but have ended. */
  readonly ended: string[] = [];
  readonly sockets: { destroy(): unknown }[] = [];
  private readonly shared = this.connect();

  constructor(
    readonly cluster: GroveCluster,
    private readonly sampleDirectory: string,
  ) {}

  connect(): ClientHttp2Session {
    const connection = connect(`http://${this.cluster.endpoint(1)}`, { maxSessionMemory: 1_000, maxSendHeaderBlockLength: 1 << 20 });
    this.sockets.push(connection.on('error', () => undefined));
    return connection;
  }

  /** Starts a call that must stay open. */
  open(name: string, request: object, options: CallOptions = {}): RawCall {
    return this.start(name, request, options, (status) => this.ended.push(status));
  }

  call(name: string, request: object, options: CallOptions = {}): Promise<Response> {
    return this.start(name, request, options, () => undefined).next();
  }

  /** Returns the memory that all processes of the replica retain after a garbage collection: their heaps and their buffers. */
  async retainedBytes(): Promise<number> {
    let bytes = 0;
    for (const pid of readdirSync(this.sampleDirectory)) {
      const file = join(this.sampleDirectory, pid);
      writeFileSync(file, '');
      process.kill(Number(pid), 'SIGUSR2');
      bytes += Number(await until(`process ${pid} has measured itself`, 30_000, () => /^\d+\n/.exec(readFileSync(file, 'utf8'))?.[0]));
    }
    return bytes;
  }

  /** Returns a field of /proc/PID/status in bytes: the resident size, or its peak. */
  residentBytes(field: 'VmRSS' | 'VmHWM'): number {
    return 1024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${this.cluster.pid(1)}/status`, 'utf8'))?.[1]);
  }

  private start(name: string, request: object, { token, connection = this.shared }: CallOptions, onEnd: (status: string) => void): RawCall {
    const method = RPCS.get(name);
    if (method === undefined) throw new Error(`there is no RPC ${name}`);
    const headers = { ':method': 'POST', ':path': method.path, 'content-type': 'application/grpc' };
    const stream = connection.request({ ...headers, ...(token !== undefined && { authorization: `Bearer ${token}` }) });
    const call = new RawCall(method, stream, onEnd).send(request);
    if (!method.requestStream) stream.end();
    return call;
  }
}

export type ReplicaOptions = Pick<GroveClusterOptions, 'flags' | 'nodeArgs' | 'env'>;

/** With this environment, the log cache does not grow along with what a test measures. Its size is part of a replica's fixed overhead. */
export const SMALL_LOG_CACHE = tuningEnvironment({ engine: { logCacheBytes: 64 * 1024 } });

export async function withMeasuredReplica(options: ReplicaOptions, body: (replica: MeasuredReplica) => Promise<void>): Promise<void> {
  const directory = newDataDirectory('retained-memory');
  const [keys, samples] = [join(directory, 'keys'), join(directory, 'samples')];
  mkdirSync(samples);
  writeFileSync(keys, signer.keySet);
  const cluster = {
    name: 'counted-memory',
    replicas: 1,
    zooKeeper: true,
    stableLeader: true,
    flags: { 'token-issuer': signer.issuer, 'token-keys': keys, 'session-timeout-max-ms': LONG_MS, ...options.flags },
    // Otherwise, V8 would free unused bytecode during a measurement.
    nodeArgs: [
      '--no-flush-bytecode',
      '--expose-gc',
      '--require',
      join(repositoryRoot, 'test', 'cluster', 'retained-memory.cjs'),
      ...(options.nodeArgs ?? []),
    ],
    env: { GROVE_TEST_MEMORY_DIR: samples, ...options.env },
  };
  try {
    await withCluster(cluster, async (started) => {
      const replica = new MeasuredReplica(started, samples);
      try {
        await body(replica);
      } finally {
        for (const socket of replica.sockets) socket.destroy();
      }
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
