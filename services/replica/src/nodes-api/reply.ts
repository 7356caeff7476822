import type { Stat } from '@grove/wire';
import type { HttpError } from './http-error';
import { dataEtag } from './preconditions';

/** A response, before it is written. */
export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** The body, or its parts if it is too large to hold in memory. */
  readonly body?: Uint8Array | AsyncIterable<Uint8Array>;
}

export const PLAIN_TEXT = 'text/plain; charset=utf-8';

/** The response headers that a page from an allowed origin may read. */
export const exposedHeaders =
  'etag, retry-after, grove-error, grove-retryable, grove-zxid, grove-version, grove-czxid, grove-mzxid, grove-mtime-ms, grove-kind, ' +
  'grove-num-children, grove-cause, grove-retry-after-ms';

export function statHeaders(stat: Stat): Record<string, string> {
  return {
    etag: dataEtag(stat.mzxid),
    'grove-version': String(stat.version),
    'grove-czxid': String(stat.czxid),
    'grove-mzxid': String(stat.mzxid),
    'grove-mtime-ms': String(stat.mtimeMs),
    'grove-kind': stat.kind,
    'grove-num-children': String(stat.numChildren),
  };
}

export function errorReply({ status, reason, message, headers: verdict }: HttpError): Reply {
  const headers: Record<string, string> = { 'content-type': PLAIN_TEXT, 'grove-error': reason, ...verdict };
  const retryAfterMs = Number(headers['grove-retry-after-ms'] ?? 0);
  if (status === 429 || status === 503) headers['retry-after'] = String(Math.max(1, Math.ceil(retryAfterMs / 1_000)));
  // The message can quote the request, and scripts print it to terminals.
  const line = message.replace(/\p{Cc}/gu, (control) => encodeURIComponent(control));
  return { status, headers, body: Buffer.from(`${line}\n`) };
}
