import { encodeOperation, type Acl, type MultiPart, type Operation, type OperationType, type PutRequest, type Quota } from '@grove/wire';
import type { Code } from './codes';

/**
 * A test case: an operation and its expected result. There is one case for each error, and one for each pair of errors that can apply to
 * the same request. All cases run as an anonymous caller against the same fixture tree (fixture-tree.ts). A failed operation changes
 * nothing, so the cases are independent.
 */
export interface Case {
  readonly operation: OperationType;
  /** A description of the case, used in the test's title. */
  readonly description: string;
  readonly call: Operation;
  readonly stream: Code;
  readonly unary: Code;
  /** Other errors that also apply to the request. The server checks for the expected error before it checks for these. */
  readonly before: readonly Code[];
  /** If true, the unary call is made in a new session. */
  readonly inSession: boolean;
}

const NO_DATA = new Uint8Array(0);
/** Znode data that is one byte larger than the size limit. */
export const TOO_LARGE = new Uint8Array(1024 * 1024);
export const DATA_LIMIT = TOO_LARGE.length - 1;

/** The open ACL: `world:anyone`, all permissions. */
export const OPEN: readonly Acl[] = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];

/** A quota of two znodes and four bytes. The root of the subtree counts towards both limits. */
export const QUOTA: Quota = { countHard: 2, countSoft: -1, bytesHard: 4, bytesSoft: -1 };

type Create = Extract<Operation, { readonly type: 'create' }>;

export const create = (path: string, more: Partial<Create> = {}): Create => ({
  type: 'create',
  path,
  data: NO_DATA,
  kind: 'persistent',
  sequential: false,
  ...more,
});
export const put = (path: string, more: Partial<PutRequest> = {}): PutRequest => ({ type: 'put', path, data: NO_DATA, ...more });
export const remove = (path: string, version: number | null = null) => ({ type: 'delete', path, version }) as const;
export const setData = (path: string, version: number | null = null, data: Uint8Array = NO_DATA) =>
  ({ type: 'setData', path, data, version }) as const;
export const check = (path: string, version: number | null = null) => ({ type: 'check', path, version }) as const;
export const read = (type: 'exists' | 'getData' | 'getChildren', path: string, watch = false) => ({ type, path, watch }) as const;
export const multi = (...parts: MultiPart[]): Operation => ({ type: 'multi', parts });

interface More {
  readonly unary?: Code;
  readonly before?: readonly Code[];
  readonly inSession?: boolean;
}

/** Builds one test case. */
export function line(call: Operation, stream: Code, description: string, more: More = {}): Case {
  return {
    operation: call.type,
    description,
    call,
    stream,
    unary: more.unary ?? stream,
    before: more.before ?? [],
    inSession: more.inSession ?? false,
  };
}

/**
 * Encodes the request. Each `$` in its paths is replaced with the given prefix, so that the stream and unary variants of a test case use
 * different znodes.
 */
export function encoded(call: Operation, prefix: string): Uint8Array {
  const named = <T extends object>(value: T): T =>
    Object.fromEntries(
      Object.entries(value).map(([key, field]: [string, unknown]) => [
        key,
        typeof field === 'string' && field.startsWith('/') ? field.replaceAll('$', prefix) : field,
      ]),
    ) as T;
  return encodeOperation(call.type === 'multi' ? { ...call, parts: call.parts.map((part) => named(part)) } : named(call));
}
