import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { proxyFor } from '@grove/platform/proxy-selection';
import { afterHandshake } from '@grove/platform/tunnel-handshake';
import { NodeHttpHandler } from '@smithy/node-http-handler';
import { HttpsProxyAgent } from 'https-proxy-agent';

const TIMEOUTS = { connectionTimeout: 5_000, socketTimeout: 15_000 };
const LOGIN_REQUIRED = 407;
/** The statuses with which a proxy reports that it may not or cannot reach a server. */
const PROXY_ERRORS: readonly number[] = [403, 502, 503, 504];

type Refusal = Error & { readonly $metadata: { readonly httpStatusCode: number } };
type Handle = NodeHttpHandler['handle'];
type Request = Parameters<Handle>[0];
type TunnelOptions = Parameters<HttpsProxyAgent<string>['connect']>[1];

/** Sends each request of the SDK directly or through a proxy. The choice is made per request, because STS has another host than S3. */
export class S3Transport {
  private readonly direct = new NodeHttpHandler(TIMEOUTS);
  /** By the proxy's URL. */
  private readonly tunnels = new Map<string, NodeHttpHandler>();
  /** The origins that have responded through a proxy. Their later errors are not attributed to the proxy. */
  private readonly reached = new Set<string>();

  async handle(request: Request, options?: Parameters<Handle>[1]): ReturnType<Handle> {
    const { protocol, hostname, port } = request;
    const url = new URL(`${protocol}//${hostname}${port === undefined ? '' : `:${port}`}`);
    const proxy = proxyFor(url, process.env);
    return proxy === null ? this.direct.handle(request, options) : this.throughProxy(request, options, url, proxy);
  }

  private async throughProxy(request: Request, options: Parameters<Handle>[1], url: URL, proxy: URL): ReturnType<Handle> {
    try {
      // Most proxies allow tunnels only to port 443, so plain HTTP is forwarded instead.
      const isForwarded = url.protocol === 'http:' && proxy.protocol === 'http:';
      const result = await (isForwarded
        ? this.direct.handle(forwarded(request, url, proxy), options)
        : this.tunnel(proxy).handle(request, options));
      const { statusCode, headers } = result.response;
      // S3 and STS describe their own errors in XML.
      const isProxyError = isForwarded && PROXY_ERRORS.includes(statusCode) && headers['content-type']?.includes('xml') !== true;
      if (statusCode !== LOGIN_REQUIRED && (!isProxyError || this.reached.has(url.origin))) {
        this.reached.add(url.origin);
        return result;
      }
      (result.response.body as IncomingMessage).destroy();
      throw refusal(statusCode);
    } catch (error) {
      if (error instanceof Error) error.message += ` (through the proxy ${proxy.host}; to bypass it, add ${request.hostname} to NO_PROXY)`;
      throw error;
    }
  }

  destroy(): void {
    for (const handler of [this.direct, ...this.tunnels.values()]) handler.destroy();
  }

  private tunnel(proxy: URL): NodeHttpHandler {
    const handler = this.tunnels.getOrInsertComputed(
      proxy.href,
      () =>
        new NodeHttpHandler({
          ...TIMEOUTS,
          httpAgent: new TunnelAgent(proxy, 'http:'),
          httpsAgent: new TunnelAgent(proxy, 'https:'),
        }),
    );
    return handler;
  }
}

/** Addresses a signed request to a proxy. Its Host header stays that of the server. */
function forwarded(request: Request, url: URL, { hostname, port, username, password }: URL): Request {
  const login = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  const headers = { ...request.headers, ...(login !== ':' && { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` }) };
  return Object.assign({}, request, { hostname, port: Number(port || 80), path: url.origin + request.path, headers });
}

/** The SDK decides by the status whether to retry. */
function refusal(httpStatusCode: number): Refusal {
  return Object.assign(new Error(`the proxy refused the request with HTTP status ${httpStatusCode}`), { $metadata: { httpStatusCode } });
}

class TunnelAgent extends HttpsProxyAgent<string> {
  constructor(proxy: URL, protocol: 'http:' | 'https:') {
    super(proxy, { keepAlive: true });
    // Without this, the library guesses the protocol from the call stack, and never finds an idle tunnel again.
    Object.assign(this.options, { protocol });
  }

  override async connect(request: ClientRequest, options: TunnelOptions): Promise<Socket> {
    // Destroying a request does not close a connection whose tunnel is still being established.
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), 2 * TIMEOUTS.connectionTimeout);
    Object.assign(this.connectOpts, { signal: timeout.signal });
    let status = 0;
    request.once('proxyConnect', ({ statusCode }: { readonly statusCode: number }) => (status = statusCode));
    try {
      const socket = await super.connect(request, options);
      if (status === 200) return await afterHandshake(socket);
      throw refusal(status);
    } catch (error) {
      // A proxy that closes the connection causes an error without a code, which the SDK would not retry.
      throw status === 0 ? Object.assign(error as Error, { code: (error as NodeJS.ErrnoException).code ?? 'ECONNRESET' }) : error;
    } finally {
      clearTimeout(timer);
    }
  }
}
