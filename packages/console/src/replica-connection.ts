import { Agent as PlainAgent, request as plainRequest, type ClientRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import { Agent as TlsAgent, request as tlsRequest } from 'node:https';

/** A proof of an identity, as `--auth` takes it. */
export interface Credential {
  /** `password`, `bearer` or `digest`. */
  readonly scheme: string;
  /** `user:password`, or the token; a function is asked for each call. */
  readonly credential: string | Uint8Array | (() => string);
}

/** Certificates and keys in PEM. */
export interface ReplicaTls {
  /** Who vouches for the replicas; left out: the authorities that Node.js knows. */
  readonly ca?: Uint8Array;
  /** The caller's own certificate, with its key. */
  readonly cert?: Uint8Array;
  readonly key?: Uint8Array;
  /** The name in the replicas' certificates, where it is not the endpoint's. */
  readonly serverName?: string;
}

/** The replica gave no whole answer. */
export class LostReplica extends Error {
  constructor(
    message: string,
    /** It may have got the request, and have done it. */
    readonly wasSent: boolean,
  ) {
    super(message);
  }
}

/** Requests to replicas over HTTP/1.1, on connections that are kept. */
export class ReplicaConnections {
  private readonly agent: PlainAgent;
  private readonly open: (options: RequestOptions) => ClientRequest;
  private readonly connected: 'connect' | 'secureConnect';

  constructor(tls: ReplicaTls | undefined) {
    this.agent = tls === undefined ? new PlainAgent({ keepAlive: true }) : new TlsAgent({ keepAlive: true, ...settingsOf(tls) });
    this.open = tls === undefined ? plainRequest : tlsRequest;
    this.connected = tls === undefined ? 'connect' : 'secureConnect';
  }

  /** Resolves with the beginning of the answer. Rejects with LostReplica, after `answerMs` at the latest. */
  ask(endpoint: string, path: string, body: Buffer, answerMs: number, signal: AbortSignal): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      let wasSent = false;
      const headers = { 'content-type': 'application/json', 'content-length': body.length };
      const request = this.open({ ...addressOf(endpoint), method: 'POST', path, headers, agent: this.agent, signal });
      const timer = setTimeout(() => request.destroy(new Error(`no answer within ${answerMs / 1000} s`)), answerMs);
      request.once('socket', (socket) => {
        if (!socket.connecting) wasSent = true;
        else socket.once(this.connected, () => (wasSent = true));
      });
      request.once('response', (answer) => {
        clearTimeout(timer);
        resolve(answer);
      });
      // Also after the answer has begun: then its reader is told as well.
      request.on('error', (error) => {
        clearTimeout(timer);
        reject(new LostReplica(`${endpoint}: ${wordsOf(error)}`, wasSent));
      });
      request.end(body);
    });
  }

  close(): void {
    this.agent.destroy();
  }
}

function settingsOf({ ca, cert, key, serverName }: ReplicaTls) {
  return {
    ...(ca !== undefined && { ca: Buffer.from(ca) }),
    ...(cert !== undefined && { cert: Buffer.from(cert) }),
    ...(key !== undefined && { key: Buffer.from(key) }),
    ...(serverName !== undefined && { servername: serverName }),
  };
}

function addressOf(endpoint: string): { readonly host: string; readonly port: string } {
  const colon = endpoint.lastIndexOf(':');
  return { host: endpoint.slice(0, colon).replace(/^\[|\]$/g, ''), port: endpoint.slice(colon + 1) };
}

function wordsOf(error: NodeJS.ErrnoException): string {
  // What speaks HTTP/2 alone answers HTTP/1.1 with a frame.
  return error.code?.startsWith('HPE_') === true ? 'it answers no HTTP/1.1: its version is older than this console' : error.message;
}
