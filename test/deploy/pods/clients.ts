import { randomBytes } from 'node:crypto';
import { connect, type GroveClient } from '@grove/client';
import { CallError, UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import type { LoadOrder, LoadReport } from './load-report';

/** Entry point of the client pod: `node clients.js SERVICE POD…`, each as host:port. The parent process controls it over IPC. */

const EVERY_MS = 10;
const ATTEMPT_MS = 2_000;
const RESPONSE_TIMEOUT_MS = 10_000;
const AGAIN_MS = 50;
const LAST_RESPONSES_TIMEOUT_MS = 20_000;
const UNAVAILABLE = 14;
const DEADLINE_EXCEEDED = 4;

/** A client that writes and reads a znode. Both `write` and `read` report the znode's version. */
interface LoadClient {
  write(path: string, data: string, version: number): Promise<number>;
  read(path: string): Promise<{ readonly data: string; readonly version: number }>;
  create(path: string): Promise<unknown>;
  /** Switches this client back to its initial endpoint. Without this, all clients would stay on the same replica after a failover. */
  spread(): void;
}

/** Returns a load client that uses the TypeScript client with its default options. */
function sessionUser(client: GroveClient): LoadClient {
  return {
    write: async (path, data, version) => (await client.setData(path, data, { version })).stat.version,
    read: async (path) => {
      const { data, stat } = await client.getData(path);
      return { data: Buffer.from(data).toString(), version: stat.version };
    },
    create: (path) => client.create(path, ''),
    spread: () => undefined,
  };
}

/**
 * Returns a load client that uses a generated gRPC client, with a typical retry loop that fails over to the next endpoint. It replaces an
 * unresponsive channel, because the channel may be connected to a host or address that no longer exists.
 */
function unaryUser(endpoints: readonly string[], first: number): LoadClient {
  const clients = endpoints.map((endpoint) => new UnaryClient(endpoint));
  let current = first;
  let zxid = 0;
  const call = async <T extends { readonly zxid: number }>(method: string, request: object): Promise<T> => {
    const startedMs = performance.now();
    const attempts: string[] = [];
    for (; ; current += 1) {
      const at = current % clients.length;
      try {
        const response = await clients[at]?.call<T>(method, request, ATTEMPT_MS);
        if (response === undefined) throw new Error('no endpoints');
        zxid = Math.max(zxid, response.zxid);
        return response;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        const tookMs = performance.now() - startedMs;
        attempts.push(`${endpoints[at] ?? ''} after ${tookMs.toFixed(0)} ms: ${error.message}`);
        const isWorthAnother = error.status === UNAVAILABLE || error.status === DEADLINE_EXCEEDED || error.reason === 'OUTCOMEUNKNOWN';
        if (!isWorthAnother || tookMs > RESPONSE_TIMEOUT_MS) throw new Error(attempts.join('; '), { cause: error });
        if (error.status === DEADLINE_EXCEEDED) {
          clients[at]?.close();
          clients[at] = new UnaryClient(endpoints[at] ?? '');
        }
        await pause(AGAIN_MS);
      }
    }
  };
  const once = (): object => ({ request_id: randomBytes(16) });
  return {
    write: async (path, data, version) => {
      const request = { path, data: Buffer.from(data), version, call: once() };
      return (await call<{ readonly zxid: number; readonly stat: { readonly version: number } }>('SetData', request)).stat.version;
    },
    read: async (path) => {
      const request = { path, call: { min_zxid: zxid } };
      const { data, stat } = await call<{ readonly zxid: number; readonly data: Buffer; readonly stat: { readonly version: number } }>(
        'GetData',
        request,
      );
      return { data: data.toString(), version: stat.version };
    },
    create: (path) => call('Create', { path, call: once() }),
    spread: () => {
      current = first;
    },
  };
}

/** Repeatedly makes a conditional write and reads it back. Lost writes, duplicate writes and rejected requests count as failures. */
class Worker {
  requests = 0;
  longestMs = 0;
  failures: string[] = [];
  isPaused = false;
  isIdle = false;
  private sinceMs = performance.now();

  constructor(
    private readonly user: LoadClient,
    private readonly path: string,
  ) {}

  async run(): Promise<void> {
    await this.user.create(this.path);
    for (let version: number | null = 0; ; await pause(EVERY_MS)) {
      this.isIdle = this.isPaused;
      if (!this.isIdle) version = await this.turn(version);
    }
  }

  begin(): void {
    this.user.spread();
    this.requests = 0;
    this.longestMs = 0;
    this.failures = [];
    this.sinceMs = performance.now();
  }

  /**
   * Makes one write and reads it back. Returns the znode's version after the write, or null if a request failed and the version is unknown.
   */
  private async turn(before: number | null): Promise<number | null> {
    try {
      const version = before ?? (await this.timed('look', () => this.user.read(this.path))).version;
      const data = `${version + 1}`;
      const written = await this.timed('write', () => this.user.write(this.path, data, version));
      const read = await this.timed('read', () => this.user.read(this.path));
      if (read.data !== data || read.version !== written) this.failures.push(`${this.path}: wrote ${data}, read ${JSON.stringify(read)}`);
      return written;
    } catch {
      return null;
    }
  }

  private async timed<T>(label: string, call: () => Promise<T>): Promise<T> {
    this.sinceMs = performance.now();
    try {
      return await call();
    } catch (error) {
      this.failures.push(`${this.path}, ${label}: ${error instanceof Error ? `${error.name} ${error.message}` : String(error)}`);
      throw error;
    } finally {
      this.requests += 1;
      this.longestMs = Math.max(this.longestMs, performance.now() - this.sinceMs);
    }
  }
}

async function report(clients: string, workers: readonly Worker[]): Promise<LoadReport> {
  const before = workers.map(({ requests }) => requests);
  const failures: string[] = [];
  await until('every client receives a response', LAST_RESPONSES_TIMEOUT_MS, () =>
    workers.every(({ requests }, at) => requests > (before[at] ?? 0) + 1),
  ).catch((error: unknown) => failures.push(String(error)));
  return {
    clients,
    requests: workers.reduce((sum, { requests }) => sum + requests, 0),
    failures: [...failures, ...workers.flatMap((worker) => worker.failures)],
    longestPauseMs: Math.round(Math.max(...workers.map(({ longestMs }) => longestMs))),
  };
}

async function main([service = '', ...endpoints]: readonly string[]): Promise<void> {
  const sessions = await Promise.all(endpoints.map(() => connect({ endpoints })));
  const kinds = {
    'TypeScript client': sessions.map((client, at) => new Worker(sessionUser(client), `/session-${at}`)),
    'unary calls to the pods': endpoints.map((_, at) => new Worker(unaryUser(endpoints, at), `/unary-${at}`)),
    'unary calls to the Service': endpoints.map((_, at) => new Worker(unaryUser([service], 0), `/service-${at}`)),
  };
  const all = Object.values(kinds).flat();
  for (const worker of all) void worker.run();
  await until('all clients are running', LAST_RESPONSES_TIMEOUT_MS, () => all.every(({ requests }) => requests > 1));
  const obey: Readonly<Record<LoadOrder, () => unknown>> = {
    begin: () => all.forEach((worker) => worker.begin()),
    report: () => Promise.all(Object.entries(kinds).map(([name, workers]) => report(name, workers))),
    pause: () => {
      for (const worker of all) worker.isPaused = true;
      return until('all clients are idle', LAST_RESPONSES_TIMEOUT_MS, () => all.every(({ isIdle }) => isIdle));
    },
    resume: () => {
      for (const worker of all) worker.isPaused = false;
    },
  };
  process.on('message', (order: LoadOrder) => {
    void Promise.resolve(obey[order]()).then((reply) => process.send?.(reply ?? 'done'));
  });
  process.send?.('ready');
}

// Exit with the parent process.
process.on('disconnect', () => process.exit());
void main(process.argv.slice(2));
