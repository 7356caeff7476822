import { request as plainRequest } from 'node:http';
import { request as tlsRequest, type RequestOptions } from 'node:https';
import { dialOptions } from '@grove/platform/name-cache';

export interface Reply {
  readonly code: number;
  readonly body: Buffer;
}

/**
 * Sends a request, by default GET, with a timeout and a response size limit. Uses TLS unless `options.protocol` is `http:`. Does not follow redirects.
 */
export function httpGet(options: RequestOptions, timeoutMs: number, bytesMax: number, body?: string): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const request = options.protocol === 'http:' ? plainRequest : tlsRequest;
    const sent = request({ agent: false, ...dialOptions(), ...options, signal }, (response) => {
      const parts: Buffer[] = [];
      let bytes = 0;
      response.on('data', (part: Buffer) => {
        bytes += part.length;
        if (bytes > bytesMax) sent.destroy(new Error('the response is too large'));
        else parts.push(part);
      });
      response.once('error', reject);
      response.once('end', () => resolve({ code: response.statusCode ?? 0, body: Buffer.concat(parts) }));
    });
    sent.once('error', (error) => reject(signal.aborted ? new Error(`timed out after ${timeoutMs} ms`) : error));
    sent.end(body);
  });
}
