import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { ClusterProxy } from './cluster-proxy';
import type { RequestGuard } from './request-guard';
import type { PageFile } from './page-files';
import { sendError } from './error-response';

/** Maximum request body size. It is enough for the largest znode data in base64, with headroom for a multi request. */
const bodyBytesMax = 16 * 1024 * 1024;

const callPath = /^(?:\/replica\/([1-9]))?\/(grove\.v1\.[A-Za-z]+)\/([A-Za-z]+)$/;

/** Security headers on every response: no third-party content, no framing and no caching. */
const securityHeaders = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'x-frame-options': 'DENY',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
};

/** Returns the HTTP handler that serves the page's files and proxies its RPCs. */
export function createRequestHandler(guard: RequestGuard, page: ReadonlyMap<string, PageFile>, calls: ClusterProxy): RequestListener {
  return (request, response) => {
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value);
    const path = (request.url ?? '').split('?')[0] ?? '';
    const foreign = guard.checkHost(request.headers);
    if (foreign !== null) {
      sendError(response, foreign);
    } else if (request.method === 'GET' || request.method === 'HEAD') {
      sendFile(response, page.get(path), request.method === 'HEAD');
    } else if (request.method === 'POST') {
      const refusal = guard.checkCall(request.headers);
      if (refusal === null) void handleCall(request, response, path, calls);
      else sendError(response, refusal);
    } else {
      sendError(response, { status: 405, code: 'unimplemented', message: 'method not allowed; use GET or POST' });
    }
  };
}

function sendFile(response: ServerResponse, file: PageFile | undefined, isHead: boolean): void {
  if (file === undefined) {
    sendError(response, { status: 404, code: 'not_found', message: 'page not found; the console is at /' });
    return;
  }
  response.writeHead(200, { 'content-type': file.type, 'content-length': file.content.length });
  response.end(isHead ? undefined : file.content);
}

async function handleCall(request: IncomingMessage, response: ServerResponse, path: string, calls: ClusterProxy): Promise<void> {
  const [, replica, service, method] = callPath.exec(path) ?? [];
  if (service === undefined || method === undefined) {
    sendError(response, { status: 404, code: 'unimplemented', message: `unknown RPC path ${path}` });
    return;
  }
  const text = await readBody(request);
  if (text === null) {
    sendError(response, { status: 413, code: 'resource_exhausted', message: `the request body exceeds ${bodyBytesMax} bytes` });
    return;
  }
  const body = objectIn(text);
  if (body === null) {
    sendError(response, { status: 400, code: 'invalid_argument', message: 'the body must be a JSON object' });
    return;
  }
  await calls.answer({ service, method, body, replica: replica === undefined ? null : Number(replica) }, response);
}

/** Reads the request body. Returns null if the body is too large, and an empty string if the client disconnected. */
async function readBody(request: IncomingMessage): Promise<string | null> {
  if (Number(request.headers['content-length'] ?? 0) > bodyBytesMax) return null;
  const pieces: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const piece of request) {
      const buffer = piece as Buffer;
      bytes += buffer.length;
      if (bytes > bodyBytesMax) return null;
      pieces.push(buffer);
    }
  } catch {
    return '';
  }
  return Buffer.concat(pieces).toString('utf8');
}

function objectIn(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}
