/** Kerberos through the system's MIT Kerberos library. Importing this package loads no native code; the first call does. */
export { accept, unwrapWith, type Accepted, type AcceptorCredential, type AcceptorName } from './acceptor';
export { GssError, type GssFailure } from './gss-error';
export { Initiator, type InitiatorStep } from './initiator';
export { defaultRealm, keytabEntries, type KeytabEntry } from './keytab';
export { LibraryError } from './library';
