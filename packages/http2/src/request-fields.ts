import type { Headers } from './header-fields';

/** Connection-specific HTTP/1.1 headers, which HTTP/2 forbids. */
const connectionSpecificHeaders = ['connection', 'proxy-connection', 'keep-alive', 'transfer-encoding', 'upgrade'];

/** Consecutive calls usually share their headers. */
let latestValid: Headers | null = null;

/**
 * Returns true if the headers form a valid request (RFC 9113, sections 8.2.2 and 8.3.1). `pseudoFields` is the number of pseudo-headers.
 */
export function isValidRequest(headers: Headers, pseudoFields: number): boolean {
  if (headers === latestValid) return true;
  const known = 3 + (headers.has(':authority') ? 1 : 0) + (headers.has(':protocol') ? 1 : 0);
  if (known !== pseudoFields || !headers.has(':method') || !headers.has(':scheme') || (headers.get(':path') ?? '') === '') return false;
  const te = headers.get('te');
  if ((te !== undefined && te !== 'trailers') || connectionSpecificHeaders.some((name) => headers.has(name))) return false;
  latestValid = headers;
  return true;
}
