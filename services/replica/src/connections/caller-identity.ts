import { X509Certificate, createHash } from 'node:crypto';
import { isIP, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Caller } from '@grove/engine';
import { KEY_MARKER_PREFIX } from '@grove/tree';
import { subjectOfLines } from '@grove/access-policy/certificate-subject';
import { CauseMessage } from '@grove/wire';
import { validityOf, whyNotValid } from '../tls/certificate-expiry';
import { javaSubject } from './java-subject';

/**
 * Maximum length of an identity, in bytes. The length is limited because identities are stored in replicated state. If a certificate's
 * subject is longer, the subject is not used as an identity.
 */
const identityBytesMax = 1_024;
/** Cache of certificate identities by fingerprint. Parsing a certificate costs more than serving a read. */
const subjects = new Map<string, readonly string[]>();
const subjectsKept = 1_000;

/**
 * Returns the caller's identities that are derived from the connection itself. These are the remote address and, if the client certificate
 * was verified, the certificate's subject, key and SPIFFE ID. On a TLS connection, call this function only after the handshake.
 */
export function callerOf(socket: Socket): Caller {
  const identities: string[] = [];
  const address = normalizeAddress(socket.remoteAddress ?? '');
  if (address !== null) identities.push(`ip:${address}`);
  const caller = address === null ? { identities } : { identities, address: formatRemoteAddress(socket) };
  const presented = socket instanceof TLSSocket ? socket.getPeerCertificate() : null;
  if (!(socket instanceof TLSSocket) || presented?.raw === undefined) return caller;
  const dates = { validFrom: presented.valid_from, validTo: presented.valid_to };
  if (!socket.authorized) {
    const untimely = whyNotValid(dates, Date.now());
    const reason =
      untimely === null
        ? `cannot be verified (${String(socket.authorizationError)}). Use a client certificate from a CA in the replicas' --client-tls-ca`
        : `${untimely}. Ask the operator to renew it with \`grove tls renew\`, or check the clocks`;
    return { ...caller, certificateRejection: `${CauseMessage.CERTIFICATE_REJECTED}; it ${reason}` };
  }
  identities.push(...certificateIdentities(presented.fingerprint256, presented.raw));
  const spiffeId = spiffeIdOf(presented.subjectaltname ?? '');
  if (spiffeId !== null) identities.push(spiffeId);
  const identity = spiffeId ?? identities.find((each) => each.startsWith('x509:')) ?? '';
  return { ...caller, certificate: { fingerprint: presented.fingerprint256, identity, ...validityOf(dates) } };
}

/** Adds the bearer token or password from a call's `authorization` header to the caller. Other schemes are ignored. */
export function withAuthorization(caller: Caller, header: string | undefined): Caller {
  if (header === undefined) return caller;
  const [start = '', scheme = ''] = /^(bearer|basic)(?: +|$)/i.exec(header) ?? [];
  if (start === '') return caller;
  const isToken = scheme.toLowerCase() === 'bearer';
  const credential = Buffer.from(header.slice(start.length), isToken ? 'latin1' : 'base64');
  return { ...caller, authorization: { scheme: isToken ? 'bearer' : 'password', credential } };
}

/**
 * Returns the certificate's SPIFFE ID, or null if it has none. The ID must be the only URI among the certificate's subject alternative
 * names. Splitting the list of names on commas is safe, because Node.js escapes commas within names.
 */
export function spiffeIdOf(alternativeNames: string): string | null {
  const [uri = '', ...others] = alternativeNames.split(', ').filter((name) => name.startsWith('URI:'));
  const isId = others.length === 0 && uri.length <= identityBytesMax && /^URI:spiffe:\/\/[a-z0-9._-]+(\/[\w.-]+)+$/.test(uri);
  return isId ? uri.slice('URI:'.length) : null;
}

/** Normalizes an IP address, converting IPv4-mapped IPv6 to IPv4. Returns null if there is no valid address, as on a closed socket. */
export function normalizeAddress(text: string): string | null {
  const address = text.replace(/%.*$/, '').replace(/^::ffff:(?=[0-9]+\.)/i, '');
  return isIP(address) === 0 ? null : address;
}

/** Formats the remote address as `1.2.3.4:5` or `[::1]:5`. */
export function formatRemoteAddress(socket: Socket): string {
  const address = normalizeAddress(socket.remoteAddress ?? '') ?? '';
  return `${isIP(address) === 6 ? `[${address}]` : address}:${socket.remotePort ?? ''}`;
}

/**
 * Returns the certificate's subject and its key marker. The subject is in OpenSSL's format, and also in Java's format if the two differ. ACLs
 * and policy rules can use either format.
 */
function certificateIdentities(fingerprint: string, raw: Buffer): readonly string[] {
  let identities = subjects.get(fingerprint);
  if (identities === undefined) {
    if (subjects.size >= subjectsKept) subjects.clear();
    const certificate = new X509Certificate(raw);
    // For an empty subject, Node.js can return undefined, although the declared type is string.
    const subject = (certificate.subject as string | undefined) ?? '';
    const names = [...new Set([distinguishedName(subject), javaSubject(raw)])].flatMap((name) => (name === null ? [] : `x509:${name}`));
    const key = createHash('sha256').update(certificate.publicKey.export({ type: 'spki', format: 'der' }));
    identities = [...names.filter((name) => Buffer.byteLength(name) <= identityBytesMax), KEY_MARKER_PREFIX + key.digest('hex')];
    subjects.set(fingerprint, identities);
  }
  return identities;
}

/**
 * Formats a certificate subject as in RFC 2253 and ZooKeeper: `CN=alice,O=Example`. Returns null if the subject is empty or too long.
 * The input is in Node.js format: one escaped attribute per line, in the reverse of RFC 2253 order. Attributes that the RFC does not name,
 * such as an email address, keep their Node.js names.
 */
export function distinguishedName(subject: string): string | null {
  const name = subjectOfLines(subject);
  return name === '' || Buffer.byteLength(`x509:${name}`) > identityBytesMax ? null : name;
}
