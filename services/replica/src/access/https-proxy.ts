import type { RequestOptions } from 'node:https';
import { afterHandshake } from '@grove/platform/tunnel-handshake';

/**
 * Returns request options that tunnel the request through the proxy. The TLS connection is end-to-end, so the proxy cannot change the
 * response.
 */
export async function tunnelOptions(proxy: URL, timeoutMs: number): Promise<RequestOptions> {
  const { HttpsProxyAgent } = await import('https-proxy-agent');
  // Give the proxy agent its own timeout, because the request's abort signal has no effect until the tunnel is established.
  const agent = new HttpsProxyAgent(proxy, { signal: AbortSignal.timeout(timeoutMs) });
  const connect = agent.connect.bind(agent);
  agent.connect = (request, options) => connect(request, options).then(afterHandshake);
  return { agent };
}
