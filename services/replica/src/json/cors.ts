import type { HeaderField, Headers } from '@grove/http2';
import { CLUSTER_ID_METADATA } from '@grove/wire';

/** How long a browser may cache a preflight response, in seconds. */
const PREFLIGHT_MAX_AGE_S = 7_200;

/** Returns the CORS response headers for an allowed origin (Fetch standard, "CORS protocol"). */
export function corsHeaders(origin: string): readonly HeaderField[] {
  return [
    { name: 'access-control-allow-origin', value: origin },
    // Allow browsers to present a client certificate with their requests.
    { name: 'access-control-allow-credentials', value: 'true' },
    { name: 'access-control-expose-headers', value: 'grpc-status, grpc-message, grpc-status-details-bin' },
    { name: 'vary', value: 'origin' },
  ];
}

/** Returns the additional headers for a CORS preflight response. */
export function preflightHeaders(headers: Headers): readonly HeaderField[] {
  const fields = [
    { name: 'access-control-allow-methods', value: 'POST' },
    {
      name: 'access-control-allow-headers',
      value: `authorization, content-type, connect-protocol-version, connect-timeout-ms, ${CLUSTER_ID_METADATA}, grpc-timeout, x-grpc-web, x-user-agent`,
    },
    { name: 'access-control-max-age', value: String(PREFLIGHT_MAX_AGE_S) },
  ];
  // Private Network Access: a public page needs this header to call a private address.
  const isPrivate = headers.get('access-control-request-private-network') === 'true';
  return isPrivate ? [...fields, { name: 'access-control-allow-private-network', value: 'true' }] : fields;
}
