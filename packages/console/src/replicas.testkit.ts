import { createServer, type IncomingHttpHeaders, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A request received by a fake replica. */
export interface RecordedRequest {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  /** Empty unless the request is JSON. */
  readonly body: Readonly<Record<string, unknown>>;
}

/** A fake replica that responds through a callback and records its requests. */
export class FakeReplica {
  readonly requests: RecordedRequest[] = [];

  private constructor(
    readonly endpoint: string,
    private readonly server: Server,
  ) {}

  static async start(respond: (recorded: RecordedRequest, response: ServerResponse) => void): Promise<FakeReplica> {
    const server = createServer((request, response) => {
      const pieces: Buffer[] = [];
      request.on('data', (piece: Buffer) => pieces.push(piece));
      request.on('end', () => {
        const { url = '', headers } = request;
        const bytes = Buffer.concat(pieces);
        const body = headers['content-type'] === 'application/json' ? (JSON.parse(bytes.toString()) as Record<string, unknown>) : {};
        const recorded = { url, headers, bytes, body };
        standIn.requests.push(recorded);
        respond(recorded, response);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const standIn = new FakeReplica(`127.0.0.1:${(server.address() as AddressInfo).port}`, server);
    return standIn;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

/** Sends a successful protobuf response. */
export function proto(response: ServerResponse, message: Uint8Array): void {
  response.writeHead(200, { 'content-type': 'application/proto' });
  response.end(message);
}

/** Sends a JSON response. */
export function json(response: ServerResponse, status: number, value: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(JSON.stringify(value));
}
