import { Agent as PlainAgent, request as plainRequest, type ClientRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import { Agent as TlsAgent, request as tlsRequest } from 'node:https';
import type { LookupFunction } from 'node:net';
import { hostname } from 'node:os';

/** The console's own reads appear under this name among the busiest clients. */
const clientName = `${encodeURIComponent(hostname())}/grove-console[${process.pid}]`;

/** A credential, as given to `--auth`. */
export interface Credential {
  /** The authentication scheme: `password`, `bearer` or `digest`. */
  readonly scheme: string;
  /** The credential: `user:password` or a token. If it is a function, the function is called for every RPC to get the current value. */
  readonly credential: string | Uint8Array | (() => string);
}

/** TLS settings, or a function that is called for every RPC to get the current settings. */
export type ReplicaTls = TlsSettings | (() => TlsSettings);

/** Certificates and keys are PEM-encoded. */
interface TlsSettings {
  /** CA bundle for verifying the replicas. Defaults to the CAs built into Node.js. */
  readonly ca?: Uint8Array;
  /** Client certificate. Requires `key`. */
  readonly cert?: Uint8Array;
  readonly key?: Uint8Array;
  /** The name to verify in the replicas' certificates, if it differs from the endpoint's host. */
  readonly serverName?: string;
}

/** Thrown if a replica did not return a complete response. */
export class ReplicaUnavailableError extends Error {
  constructor(
    message: string,
    /** True if the replica may have received and executed the request. */
    readonly wasSent: boolean,
  ) {
    super(message);
  }
}

/** Sends HTTP/1.1 requests to replicas over keep-alive connections. */
export class ReplicaConnections {
  private readonly agent: PlainAgent;
  private readonly open: (options: RequestOptions) => ClientRequest;
  private readonly connected: 'connect' | 'secureConnect';

  constructor(
    private readonly tls: ReplicaTls | undefined,
    /** If set, every request carries this ID, and a replica of another cluster refuses the request. */
    public clusterId?: string,
    lookup?: LookupFunction,
  ) {
    const options = { keepAlive: true, ...(lookup !== undefined && { lookup }) };
    this.agent = tls === undefined ? new PlainAgent(options) : new TlsAgent(options);
    this.open = tls === undefined ? plainRequest : tlsRequest;
    this.connected = tls === undefined ? 'connect' : 'secureConnect';
  }

  /**
   * Sends a POST request to a replica, and resolves when the response headers arrive. Rejects with ReplicaUnavailableError on a connection
   * failure or after `timeoutMs`, unless that is null.
   */
  post(
    endpoint: string,
    path: string,
    body: Buffer,
    timeoutMs: number | null,
    signal: AbortSignal,
    type = 'application/json',
  ): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      let wasSent = false;
      const headers = {
        'content-type': type,
        'content-length': body.length,
        'grove-client-name': clientName,
        ...(this.clusterId !== undefined && { 'grove-cluster-id': this.clusterId }),
      };
      // The agent pools connections and TLS sessions by these settings, so a renewed certificate gets a new connection.
      const tls = this.tls && settingsOf(typeof this.tls === 'function' ? this.tls() : this.tls);
      const request = this.open({ ...addressOf(endpoint), ...tls, method: 'POST', path, headers, agent: this.agent, signal });
      const timer =
        timeoutMs === null
          ? undefined
          : setTimeout(() => request.destroy(new Error(`no response within ${timeoutMs / 1000} s`)), timeoutMs);
      request.once('socket', (socket) => {
        if (!socket.connecting) wasSent = true;
        else socket.once(this.connected, () => (wasSent = true));
      });
      request.once('response', (response) => {
        clearTimeout(timer);
        resolve(response);
      });
      // The request can also emit 'error' after the response has started. In that case the response stream emits its own error, which the
      // reader of the response handles.
      request.on('error', (error) => {
        clearTimeout(timer);
        reject(new ReplicaUnavailableError(`${endpoint}: ${error.message}`, wasSent));
      });
      request.end(body);
    });
  }

  close(): void {
    this.agent.destroy();
  }
}

function settingsOf({ ca, cert, key, serverName }: TlsSettings) {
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
