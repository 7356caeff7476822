import type { Caller } from '@grove/engine';
import type { CallFailure, ErrorVerdict } from '../grpc/grpc-call';

/**
 * Encodes the payload of an `open` record, with one field per line. A client cannot inject a line break, because `path` is a known method
 * and the other fields are JSON or base64.
 */
export function encodeOpening(path: string, { authorization, ...caller }: Caller): Buffer {
  const credentialLines = authorization === undefined ? '' : `\n${authorization.scheme}\n${authorization.credential.toBase64()}`;
  return Buffer.from(`${path}\n${JSON.stringify(caller)}${credentialLines}`);
}

export function decodeOpening(bytes: Buffer): { readonly path: string; readonly caller: Caller } {
  const [path = '', json = '', scheme, credential = ''] = bytes.toString().split('\n');
  const caller = JSON.parse(json) as Caller;
  return {
    path,
    caller: scheme === undefined ? caller : { ...caller, authorization: { scheme, credential: Buffer.from(credential, 'base64') } },
  };
}

export function encodeFailure({ code, details, status, verdict }: CallFailure): Buffer {
  return Buffer.from(JSON.stringify([code, details, status === undefined ? null : status.toBase64(), verdict]));
}

export function decodeFailure(bytes: Buffer): CallFailure {
  const [code, details, status, verdict] = JSON.parse(bytes.toString()) as [number, string, string | null, ErrorVerdict | null];
  return { code, details, ...(status !== null && { status: Buffer.from(status, 'base64') }), ...(verdict !== null && { verdict }) };
}
