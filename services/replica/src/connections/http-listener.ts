import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { CountRefusal } from '../telemetry';
import { splitTarget } from './absolute-form';
import { respondAfterHalfClose } from './half-close';
import { reportFault } from './fault-scope';
import { listenOn } from './listen-on';
import { checkFirstBytes } from './misdirected-clients';
import { openFiles } from './open-files';
import { portNotice, type PortName } from './port-notice';

export interface Reply {
  readonly code: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** An HTTP server for read-only endpoints, with a connection limit and request timeouts. */
export class HttpListener {
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();

  constructor(
    private readonly reply: (path: string, query: string) => Promise<Reply>,
    private readonly refused?: CountRefusal,
    private readonly connectionsMax = openFiles.shares.http,
  ) {
    this.server = createServer((request, response) => {
      this.respond(request, response).catch((error: unknown) => {
        reportFault(error);
        request.socket.destroy();
      });
    });
    respondAfterHalfClose(this.server);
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
    // Node.js answers a malformed request itself, and destroys the socket with the parser's error.
    const { remoteAddress } = socket;
    socket.once('error', ({ code, rawPacket }: NodeJS.ErrnoException & { readonly rawPacket?: Buffer }) => {
      if (code?.startsWith('HPE_') !== true) return;
      this.refused?.('protocol');
      if (rawPacket !== undefined) checkFirstBytes('HTTP', 'plaintext', rawPacket, remoteAddress);
    });
    socket.once('close', () => this.sockets.delete(socket));
    if (this.sockets.size <= this.connectionsMax) return;
    const [oldest = socket] = this.sockets;
    this.sockets.delete(oldest);
    oldest.destroy();
    this.refused?.('open_files');
  }

  /** Starts listening and returns the bound port. */
  listen(host: string, port: number): Promise<number> {
    return listenOn(this.server, host, port);
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  private async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    let reply: Reply;
    try {
      const [path = '', query = ''] = splitTarget(request.url ?? '').path.split('?', 2);
      if (isRead) reply = await this.reply(path, query);
      else reply = request.method === 'OPTIONS' ? plain(200, 'use GET') : plain(405, 'method not allowed; use GET');
    } catch (error) {
      reply = plain(500, error instanceof Error ? error.message : 'failed');
    }
    response.writeHead(reply.code, {
      'content-type': reply.contentType,
      'content-length': Buffer.byteLength(reply.body),
      'cache-control': 'no-store',
      ...reply.headers,
      ...(!isRead && { allow: 'GET, HEAD, OPTIONS' }),
    });
    response.end(request.method === 'HEAD' ? undefined : reply.body);
    request.resume();
  }
}

/** Returns a 404 that names the port, because the caller may have meant another one. */
export function notFound(port: PortName, text: string): Reply {
  const notice = portNotice(port);
  return { ...plain(404, `${text}\n${notice.text}`), headers: { 'grove-port': notice.header } };
}

export function plain(code: number, text: string): Reply {
  return { code, contentType: 'text/plain; charset=utf-8', body: `${text}\n` };
}
