/** The calling conventions of GSSAPI, and the calls that acceptors and initiators share. */
import { GssError, type GssFailure } from './gss-error';
import { library, type Handle, type NativeBuffer, type NativeFunction, type Out } from './library';

export const COMPLETE = 0;
export const CONTINUE_NEEDED = 1;
const MAJOR_STATUS = 1;
const MINOR_STATUS = 2;

/** The Kerberos 5 mechanism, 1.2.840.113554.1.2.2, and its name type for principals (RFC 1964). */
export const KERBEROS = oid('2a864886f712010202');
const PRINCIPAL_NAME = oid('2a864886f71201020201');
/** The name type SERVICE[@HOST] (RFC 2743). */
const HOST_BASED_NAME = oid('2a864886f71201020104');

function oid(hex: string): { readonly length: number; readonly elements: Uint8Array } {
  return { length: hex.length / 2, elements: Buffer.from(hex, 'hex') };
}

export function inputBuffer(bytes: Uint8Array): { readonly length: number; readonly value: Uint8Array } {
  return { length: bytes.length, value: bytes };
}

export function outputBuffer(): NativeBuffer {
  return { length: 0, value: null };
}

/** Returns a copy of a buffer that the library allocated, and frees the buffer. */
export function takeBuffer(buffer: NativeBuffer): Uint8Array {
  if (buffer.value === null) return new Uint8Array(0);
  const bytes = buffer.length === 0 ? new Uint8Array(0) : library().bytesAt(buffer.value, buffer.length);
  library().releaseBuffer([0], buffer);
  return bytes;
}

/** Calls a GSSAPI function, and throws a GssError unless the call is complete. `values` excludes the minor status. */
export function call(gssFunction: NativeFunction, ...values: unknown[]): void {
  const minor: Out<number> = [0];
  const major = gssFunction(minor, ...values);
  if (major !== COMPLETE) throw errorOf(major, minor[0]);
}

/** Like `call`, but returns the contents of the function's output buffer, whose position the callback determines. */
export function callForBytes(gssFunction: NativeFunction, valuesWith: (output: NativeBuffer) => unknown[]): Uint8Array {
  const output = outputBuffer();
  try {
    call(gssFunction, ...valuesWith(output));
  } catch (error) {
    // A failed call may also have produced a token.
    takeBuffer(output);
    throw error;
  }
  return takeBuffer(output);
}

/** The library keeps the details of the last error per thread. Another thread gets only the generic text of the code. */
export function errorOf(major: number, minor: number, fallback?: GssFailure): GssError {
  const output = outputBuffer();
  library().displayStatus([0], minor === 0 ? major : minor, minor === 0 ? MAJOR_STATUS : MINOR_STATUS, null, [0], output);
  return new GssError(Buffer.from(takeBuffer(output)).toString() || `GSSAPI status ${major}`, minor, fallback);
}

/** Returns a name that the caller must release. A principal without a realm gets the default realm. */
export function importPrincipal(principal: string): Handle {
  return importName(principal, PRINCIPAL_NAME);
}

/** Returns a name that the caller must release. For an acceptor, it matches the service's principals of every host and realm. */
export function importService(service: string): Handle {
  return importName(service, HOST_BASED_NAME);
}

function importName(text: string, type: ReturnType<typeof oid>): Handle {
  const name: Out<Handle> = [null];
  call(library().importName, inputBuffer(Buffer.from(text)), type, name);
  return name[0];
}

/** Protects the integrity of a message, without encrypting it. */
export function wrap(context: Handle, message: Uint8Array): Uint8Array {
  return callForBytes(library().wrap, (output) => [context, 0, 0, inputBuffer(message), null, output]);
}

export function unwrap(context: Handle, token: Uint8Array): Uint8Array {
  return callForBytes(library().unwrap, (output) => [context, inputBuffer(token), output, null, null]);
}

export function deleteContext(context: Out<Handle>): void {
  if (context[0] !== null) library().deleteContext([0], context, null);
}
