/** Reads the Kerberos configuration and keytabs. The functions block on file I/O, and throw GssError or LibraryError. */
import { GssError } from './gss-error';
import { library, type Handle, type Out } from './library';

/** KRB5_KT_END */
const END_OF_KEYTAB = -1_765_328_202;

export interface KeytabEntry {
  readonly principal: string;
  /** The key version number (kvno). */
  readonly version: number;
}

/** Returns the `default_realm` of krb5.conf, or null if it has none. */
export function defaultRealm(): string | null {
  return withLibraryContext((context) => {
    const realm: Out<Handle> = [null];
    if (library().defaultRealm(context, realm) !== 0) return null;
    const text = library().textAt(realm[0]);
    library().freeDefaultRealm(context, realm[0]);
    return text;
  });
}

/** Returns one entry per key, without the keys. */
export function keytabEntries(path: string): KeytabEntry[] {
  const krb5 = library();
  return withLibraryContext((context) => {
    const keytab: Out<Handle> = [null];
    const cursor: Out<Handle> = [null];
    check(context, krb5.openKeytab(context, `FILE:${path}`, keytab));
    try {
      check(context, krb5.startEntries(context, keytab[0], cursor));
      const entries: KeytabEntry[] = [];
      for (let entry = nextEntry(context, keytab[0], cursor); entry !== null; entry = nextEntry(context, keytab[0], cursor))
        entries.push(entry);
      return entries;
    } finally {
      if (cursor[0] !== null) krb5.endEntries(context, keytab[0], cursor);
      krb5.closeKeytab(context, keytab[0]);
    }
  });
}

function nextEntry(context: Handle, keytab: Handle, cursor: Out<Handle>): KeytabEntry | null {
  const krb5 = library();
  const entry: { principal: Handle; version: number } = { principal: null, version: 0 };
  const code = krb5.nextEntry(context, keytab, entry, cursor);
  if (code === END_OF_KEYTAB) return null;
  check(context, code);
  const name: Out<Handle> = [null];
  try {
    check(context, krb5.principalName(context, entry.principal, name));
    return { principal: krb5.textAt(name[0]), version: entry.version };
  } finally {
    krb5.freePrincipalName(context, name[0]);
    krb5.freeEntry(context, entry);
  }
}

function withLibraryContext<Result>(work: (context: Handle) => Result): Result {
  const context: Out<Handle> = [null];
  check(null, library().openLibraryContext(context));
  try {
    return work(context[0]);
  } finally {
    library().freeLibraryContext(context[0]);
  }
}

function check(context: Handle, code: number): void {
  if (code === 0) return;
  const message = library().errorMessage(context, code);
  const text = library().textAt(message);
  library().freeErrorMessage(context, message);
  throw new GssError(text, code);
}
