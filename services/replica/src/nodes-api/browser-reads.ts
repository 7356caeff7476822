import { isIP } from 'node:net';
import type { Headers } from '@grove/http2';
import { quoted } from './http-error';

/** Host names that public DNS cannot resolve: single labels, and names in the domains that are reserved for private use or Kubernetes. */
const privateName = /^[^.]*$|\.(localhost|internal|svc|cluster\.local|home\.arpa)$/;

/**
 * Returns the reason to reject a GET or HEAD request without an `Origin` header, or null to accept it. Browsers omit that header for
 * navigations, embedded resources and same-origin reads, and DNS rebinding makes any page same-origin.
 */
export function browserReadRefusal(headers: Headers, origins: ReadonlySet<string>): string | null {
  // A page cannot set or remove Sec-Fetch-Site. The value `none` means that the user entered the URL.
  const site = headers.get('sec-fetch-site');
  if (site === 'none') return null;
  const authority = (headers.get(':authority') ?? headers.get('host') ?? '').toLowerCase();
  const isAllowedOrigin = origins.has(`http://${authority}`) || origins.has(`https://${authority}`);
  if (site !== undefined) {
    if (site === 'same-origin' && isAllowedOrigin) return null;
    return 'web pages cannot embed or link to znodes; use fetch from an origin in --browser-origins';
  }
  // Browsers send no Sec-Fetch-Site to a plaintext host other than loopback. The response headers keep such a response from other origins,
  // which leaves DNS rebinding. That requires a public name, no certificate check, and a browser.
  if (isAllowedOrigin || headers.get(':scheme') === 'https' || !isPublicName(authority) || !mayBeBrowser(headers)) return null;
  return (
    `the host ${quoted(authority)} is not allowed without TLS, because a web page could use it for DNS rebinding; ` +
    "send the header 'Sec-Fetch-Site: none', use an IP address, or add http://HOST:PORT to --browser-origins"
  );
}

/** Returns true if the client identifies itself as a browser. */
export function claimsToBeBrowser(headers: Headers): boolean {
  return headers.has('origin') || (headers.get('user-agent') ?? '').startsWith('Mozilla/');
}

/** Browsers always send Accept-Encoding, and a page cannot remove it (Fetch standard, "forbidden request-header"). curl does not send it. */
function mayBeBrowser(headers: Headers): boolean {
  return headers.has('accept-encoding') || claimsToBeBrowser(headers);
}

function isPublicName(authority: string): boolean {
  const host = authority.replace(/:\d*$/, '').replace(/^\[(.*)\]$/, '$1');
  return isIP(host) === 0 && !privateName.test(host.replace(/\.$/, ''));
}
