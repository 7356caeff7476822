/**
 * The server side of a Kerberos handshake. The functions block on file I/O, so a server calls them in a worker thread.
 * No native object outlives a call: between calls, the security context exists only in exported form. An abandoned handshake therefore
 * needs no cleanup.
 */
import {
  COMPLETE,
  KERBEROS,
  call,
  callForBytes,
  deleteContext,
  errorOf,
  importPrincipal,
  importService,
  inputBuffer,
  unwrap,
  wrap,
} from './gss-calls';
import { GssError } from './gss-error';
import { library, type Handle, type Out } from './library';

const USAGE_ACCEPT = 2;
const INDEFINITE = 0xffff_ffff;
const ANONYMOUS_FLAG = 64;

/** One principal, or the principals `SERVICE/HOST@REALM` of every host and realm. */
export type AcceptorName = { readonly principal: string } | { readonly service: string };

export interface AcceptorCredential {
  /** Path of the keytab, which is read at every call. */
  readonly keytab: string;
  /** A ticket is accepted only if a key of one of these names decrypts it. */
  readonly names: readonly AcceptorName[];
  /** Path of the file in which the library records recent tokens, to detect replays. */
  readonly replayCache: string;
}

export interface Accepted {
  /** The client's principal as the library displays it, with special characters escaped. Kerberos does not guarantee that it is UTF-8. */
  readonly principal: Uint8Array;
  readonly isAnonymous: boolean;
  /** The token that authenticates the server. Empty unless the client requested mutual authentication. */
  readonly reply: Uint8Array;
  /** The server's first message, wrapped. */
  readonly wrapped: Uint8Array;
  /** The exported security context. It contains the session key, so it must stay in this process. */
  readonly context: Uint8Array;
}

/**
 * Verifies a client's first token, and wraps `message` for that client. Only the Kerberos mechanism is accepted, which needs one token.
 * @throws GssError or LibraryError
 */
export function accept(credential: AcceptorCredential, token: Uint8Array, message: Uint8Array): Accepted {
  let mismatch: GssError | null = null;
  for (const name of credential.names) {
    try {
      return acceptAs(name, credential, token, message);
    } catch (error) {
      if (!(error instanceof GssError) || (error.failure !== 'wrong-key' && error.failure !== 'no-keytab')) throw error;
      if (mismatch?.failure !== 'wrong-key') mismatch = error;
    }
  }
  throw mismatch ?? new GssError('no service principal is configured', 0, 'no-keytab');
}

function acceptAs(name: AcceptorName, { keytab, replayCache }: AcceptorCredential, token: Uint8Array, message: Uint8Array): Accepted {
  const gss = library();
  const service: Out<Handle> = ['service' in name ? importService(name.service) : importPrincipal(name.principal)];
  const credential: Out<Handle> = [null];
  const context: Out<Handle> = [null];
  const client: Out<Handle> = [null];
  const flags: Out<number> = [0];
  try {
    const elements = [
      { key: 'keytab', value: `FILE:${keytab}` },
      { key: 'rcache', value: `file2:${replayCache}` },
    ];
    const store = { count: elements.length, elements };
    const minor: Out<number> = [0];
    const mechanisms = { count: 1, elements: KERBEROS };
    const major = gss.acquireCredential(minor, service[0], INDEFINITE, mechanisms, USAGE_ACCEPT, store, credential, null, null);
    if (major !== COMPLETE) throw errorOf(major, minor[0], 'no-keytab');
    const inputs = [context, credential[0], inputBuffer(token), null];
    const reply = callForBytes(gss.acceptContext, (output) => [...inputs, client, null, output, flags, null, null]);
    return {
      principal: callForBytes(gss.displayName, (output) => [client[0], output, null]),
      isAnonymous: (flags[0] & ANONYMOUS_FLAG) !== 0,
      reply,
      wrapped: wrap(context[0], message),
      // Exporting deletes the context, so it comes last.
      context: callForBytes(gss.exportContext, (output) => [context, output]),
    };
  } finally {
    deleteContext(context);
    gss.releaseName([0], client);
    gss.releaseCredential([0], credential);
    gss.releaseName([0], service);
  }
}

/**
 * Verifies the client's first wrapped message with the context that `accept` returned, and returns the message.
 * @throws GssError or LibraryError
 */
export function unwrapWith(exported: Uint8Array, token: Uint8Array): Uint8Array {
  const context: Out<Handle> = [null];
  try {
    call(library().importContext, inputBuffer(exported), context);
    return unwrap(context[0], token);
  } finally {
    deleteContext(context);
  }
}
