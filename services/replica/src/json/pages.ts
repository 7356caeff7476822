import type { HeaderField, Headers } from '@grove/http2';

/** How long a browser need not ask again whether a page may call. */
const ASKED_S = 7_200;

/** What an answer to a page says, so that its browser hands it over (Fetch standard, "CORS protocol"). */
export function pageFields(origin: string): readonly HeaderField[] {
  return [
    { name: 'access-control-allow-origin', value: origin },
    // The user's certificate.
    { name: 'access-control-allow-credentials', value: 'true' },
    { name: 'access-control-expose-headers', value: 'grpc-status, grpc-message, grpc-status-details-bin' },
    { name: 'vary', value: 'origin' },
  ];
}

/** The answer to a browser that asks before it sends a page's call. */
export function preflightFields(headers: Headers): readonly HeaderField[] {
  const fields = [
    { name: 'access-control-allow-methods', value: 'POST' },
    {
      name: 'access-control-allow-headers',
      value: 'authorization, content-type, connect-protocol-version, connect-timeout-ms, grpc-timeout, x-grpc-web, x-user-agent',
    },
    { name: 'access-control-max-age', value: String(ASKED_S) },
  ];
  // A page from the internet that calls into a private network needs this word too.
  const isPrivate = headers.get('access-control-request-private-network') === 'true';
  return isPrivate ? [...fields, { name: 'access-control-allow-private-network', value: 'true' }] : fields;
}
