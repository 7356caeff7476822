import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { reportFault } from './fault-scope';
import { openFiles } from './open-files';

/** The data sources of the HTTP endpoints. */
export interface HttpSources {
  /** Returns the metrics in the Prometheus text format. */
  metrics(): Promise<{ readonly contentType: string; readonly text: string }>;
  /** Returns the reason why the replica is not ready, or null if it is ready. */
  whyNotReady(): string | null;
  /** Describes any functionality that is unavailable although the replica is ready, or returns null. */
  limitation(): string | null;
  /** Returns one line per readiness check and per certificate. */
  readinessLines(): readonly string[];
  /** Returns the body of the `/status` response, or null during startup. */
  status(): object | null;
}

interface Reply {
  readonly code: number;
  readonly contentType: string;
  readonly body: string;
}

/** Serves `/metrics`, `/livez`, `/readyz` and `/status`. */
export class HttpEndpoints {
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();

  constructor(
    private readonly sources: HttpSources,
    private readonly connectionsMax = openFiles.shares.http,
  ) {
    this.server = createServer((request, response) => {
      this.respond(request, response).catch((error: unknown) => {
        reportFault(error);
        request.socket.destroy();
      });
    });
    this.server.requestTimeout = 10_000;
    this.server.headersTimeout = 10_000;
    this.server.on('connection', (socket: Socket) => this.track(socket));
  }

  /**
   * Tracks a new connection. At the connection limit, the oldest connection is closed, so that idle connections cannot make a health probe
   * fail.
   */
  private track(socket: Socket): void {
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    if (this.sockets.size <= this.connectionsMax) return;
    const [oldest = socket] = this.sockets;
    this.sockets.delete(oldest);
    oldest.destroy();
  }

  /** Starts listening and returns the bound port. */
  listen(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.server.on('error', (error) => reject(new Error(`cannot listen on ${host}:${port}: ${error.message}`)));
      this.server.listen(port, host, () => resolve((this.server.address() as AddressInfo).port));
    });
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  private async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let reply: Reply;
    try {
      reply = await this.reply(request);
    } catch (error) {
      reply = plain(500, error instanceof Error ? error.message : 'failed');
    }
    response.writeHead(reply.code, {
      'content-type': reply.contentType,
      'content-length': Buffer.byteLength(reply.body),
      'cache-control': 'no-store',
    });
    response.end(request.method === 'HEAD' ? undefined : reply.body);
    request.resume();
  }

  private async reply(request: IncomingMessage): Promise<Reply> {
    if (request.method !== 'GET' && request.method !== 'HEAD') return plain(405, 'method not allowed; use GET');
    const [path, query] = request.url?.split('?', 2) ?? [];
    switch (path) {
      case '/metrics': {
        const { contentType, text } = await this.sources.metrics();
        return { code: 200, contentType, body: text };
      }
      // The liveness probe always succeeds: it only checks that the event loop is running, and any response shows that.
      case '/livez':
        return plain(200, 'ok');
      case '/readyz': {
        const reason = this.sources.whyNotReady();
        if (new URLSearchParams(query).has('verbose')) return this.verbose(reason === null);
        if (reason !== null) return plain(503, reason);
        // A replica with limited functionality is still ready, because it serves reads and maintains sessions and watches.
        const limitation = this.sources.limitation();
        return plain(200, limitation === null ? 'ok' : `ok, but ${limitation}`);
      }
      case '/status': {
        const status = this.sources.status();
        if (status === null) return plain(503, 'starting');
        return { code: 200, contentType: 'application/json; charset=utf-8', body: `${JSON.stringify(status)}\n` };
      }
      default:
        return plain(404, 'not found; the endpoints are /metrics, /livez, /readyz and /status');
    }
  }

  /** Builds the response to `/readyz?verbose`, in the same format as the Kubernetes API server. */
  private verbose(isReady: boolean): Reply {
    const lines = [...this.sources.readinessLines(), `readyz check ${isReady ? 'passed' : 'failed'}`];
    return plain(isReady ? 200 : 503, lines.join('\n'));
  }
}

function plain(code: number, text: string): Reply {
  return { code, contentType: 'text/plain; charset=utf-8', body: `${text}\n` };
}
