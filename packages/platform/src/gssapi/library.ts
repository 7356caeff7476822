/** Loads MIT Kerberos and declares the functions that Grove calls (RFC 2744 and krb5.h). */
import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';

const LIBRARY = 'libgssapi_krb5.so.2';
/** Stack for asynchronous calls. koffi's default is too small for the system's resolver. */
const ASYNC_STACK_BYTES = 1024 * 1024;

type Type = string | Koffi.TypeObject;
type Parameter = Type | ReturnType<typeof Koffi.out>;

/** The address of a native object, or null. */
export type Handle = bigint | null;
/** An output parameter. The call stores its result in the only element. */
export type Out<Value> = [Value];
/** A buffer that the library allocates. `takeBuffer` copies and frees it. */
export interface NativeBuffer {
  length: number;
  value: Handle;
}

export interface NativeFunction<Result = number> {
  (...values: unknown[]): Result;
  /** Calls the function on Node.js's thread pool. The last argument is a callback that receives an error and the result. */
  async(...values: unknown[]): void;
}

/** The Kerberos library or its binding is not installed. The message includes the remedy. */
export class LibraryError extends Error {}

export type Library = ReturnType<typeof declareFunctions>;

let loaded: Library | undefined;

/** @throws LibraryError */
export function library(): Library {
  if (loaded !== undefined) return loaded;
  const koffi = loadKoffi();
  try {
    koffi.config({ async_stack_size: ASYNC_STACK_BYTES });
    // With `deep`, the library uses the system's OpenSSL instead of the symbols of the same names that Node.js exports.
    loaded = declareFunctions(koffi, koffi.load(LIBRARY, { deep: true }));
  } catch (error) {
    throw new LibraryError(
      `cannot load the Kerberos library ${LIBRARY} (${firstLine(error)}). Kerberos requires Linux and MIT Kerberos 1.18 or later: install libgssapi-krb5-2 (Debian, Ubuntu) or krb5-libs (Red Hat, Alpine)`,
    );
  }
  return loaded;
}

function loadKoffi(): typeof Koffi {
  try {
    // createRequire keeps koffi out of the bundles, which cannot contain its native module.
    return createRequire(__filename)('koffi') as typeof Koffi;
  } catch (error) {
    throw new LibraryError(
      `cannot load the npm package koffi, which Kerberos requires (${firstLine(error)}). Reinstall Grove with its optional dependencies`,
    );
  }
}

function firstLine(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split('\n', 1).join('');
}

function declareFunctions(koffi: typeof Koffi, native: Koffi.LibraryHandle) {
  const to = (type: Type): Koffi.TypeObject => koffi.pointer(type);
  const out = (type: Type): Parameter => koffi.out(to(type));
  const inout = (type: Type): Parameter => koffi.inout(to(type));
  const handle = 'void *';
  const text = 'const char *';
  const uint = 'uint32_t';
  const buffer = koffi.struct({ length: 'size_t', value: handle });
  const oid = koffi.struct({ length: uint, elements: handle });
  const oidSet = koffi.struct({ count: 'size_t', elements: to(oid) });
  const store = koffi.struct({ count: uint, elements: to(koffi.struct({ key: text, value: text })) });
  const key = koffi.struct({ magic: 'int', enctype: 'int', length: uint, contents: handle });
  const entry = koffi.struct({ magic: 'int', principal: handle, timestamp: 'int', version: uint, key });
  /** Every GSSAPI function returns a major status and has the minor status as its first parameter. */
  const gss = (name: string, ...parameters: Parameter[]): NativeFunction => native.func(name, uint, [out(uint), ...parameters]);
  /** These functions have the library context as their first parameter. */
  const krb5 = <Result = number>(name: string, result: string, ...parameters: Parameter[]): NativeFunction<Result> =>
    native.func(name, result, [handle, ...parameters]) as NativeFunction<Result>;

  return {
    bytesAt: (address: bigint, length: number): Uint8Array => koffi.decode(address, 'uint8_t', length) as Uint8Array,
    textAt: (address: Handle): string => koffi.decode.string(address),

    importName: gss('gss_import_name', to(buffer), to(oid), out(handle)),
    displayName: gss('gss_display_name', handle, out(buffer), handle),
    releaseName: gss('gss_release_name', inout(handle)),
    acquireCredential: gss('gss_acquire_cred_from', handle, uint, to(oidSet), 'int', to(store), out(handle), handle, handle),
    releaseCredential: gss('gss_release_cred', inout(handle)),
    // prettier-ignore
    acceptContext: gss('gss_accept_sec_context', inout(handle), handle, to(buffer), handle, out(handle), handle, out(buffer), out(uint), handle, handle),
    // prettier-ignore
    initContext: gss('gss_init_sec_context', handle, inout(handle), handle, to(oid), uint, uint, handle, to(buffer), handle, out(buffer), handle, handle),
    exportContext: gss('gss_export_sec_context', inout(handle), out(buffer)),
    importContext: gss('gss_import_sec_context', to(buffer), out(handle)),
    deleteContext: gss('gss_delete_sec_context', inout(handle), handle),
    wrap: gss('gss_wrap', handle, 'int', uint, to(buffer), handle, out(buffer)),
    unwrap: gss('gss_unwrap', handle, to(buffer), out(buffer), handle, handle),
    displayStatus: gss('gss_display_status', uint, 'int', handle, inout(uint), out(buffer)),
    releaseBuffer: gss('gss_release_buffer', to(buffer)),

    openLibraryContext: native.func('krb5_init_context', 'int', [out(handle)]) as NativeFunction,
    freeLibraryContext: krb5('krb5_free_context', 'void'),
    errorMessage: krb5<Handle>('krb5_get_error_message', handle, 'int'),
    freeErrorMessage: krb5('krb5_free_error_message', 'void', handle),
    defaultRealm: krb5('krb5_get_default_realm', 'int', out(handle)),
    freeDefaultRealm: krb5('krb5_free_default_realm', 'void', handle),
    openKeytab: krb5('krb5_kt_resolve', 'int', text, out(handle)),
    closeKeytab: krb5('krb5_kt_close', 'int', handle),
    startEntries: krb5('krb5_kt_start_seq_get', 'int', handle, out(handle)),
    nextEntry: krb5('krb5_kt_next_entry', 'int', handle, out(entry), inout(handle)),
    endEntries: krb5('krb5_kt_end_seq_get', 'int', handle, inout(handle)),
    freeEntry: krb5('krb5_free_keytab_entry_contents', 'int', to(entry)),
    principalName: krb5('krb5_unparse_name', 'int', handle, out(handle)),
    freePrincipalName: krb5('krb5_free_unparsed_name', 'void', handle),
  };
}
