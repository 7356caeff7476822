import { loadPackageDefinition, type MethodDefinition } from '@grpc/grpc-js';
import {
  decodeMessage,
  encodeMembershipChange,
  encodeMessage,
  methods,
  type CallOptions,
  type Encodable,
  type MembershipChange,
  type MethodName,
  type RequestOf as MessageOf,
  type ResponseOf,
} from '@grove/wire';
import { asBuffer } from './grpc-channel';
import { MALFORMED, stubIn, type Stub } from './stub-calls';

/**
 * The stubs of the administrative RPCs. Their package definition uses the codecs that the build generates from proto/, because an
 * application's bundle has no .proto files for proto-loader to read.
 */

export type { MethodName as Method, ResponseOf };
export type FieldsOf<M extends MethodName> = M extends 'ChangeMembers' ? MembershipChange : Encodable<Omit<MessageOf<M>, 'call'>>;

export interface RequestOf<M extends MethodName> {
  readonly fields: FieldsOf<M>;
  readonly call?: Partial<CallOptions>;
}

const stubs: Partial<Record<MethodName, unknown>> = {};

/** Returns the stub of an RPC. It is built on first use, so that a program without such calls does not load grpc-js. */
export function stubOf<M extends MethodName>(method: M): Stub<RequestOf<M>, ResponseOf<M>> {
  const encode = ({ fields, call = {} }: RequestOf<M>): Uint8Array =>
    method === 'ChangeMembers'
      ? encodeMembershipChange(fields as MembershipChange, call)
      : encodeMessage(`${method}Request`, { ...fields, call } as never);
  stubs[method] ??= load(method, encode, (bytes) => decodeMessage(`${method}Response`, bytes));
  return stubs[method] as Stub<RequestOf<M>, ResponseOf<M>>;
}

/** Returns the stub of a unary RPC whose caller encodes the request itself. */
export function encodedStub<Response>(method: MethodName, decode: (bytes: Uint8Array) => Response | null): Stub<Uint8Array, Response> {
  return load(method, (bytes: Uint8Array) => bytes, decode);
}

export function pathOf(method: MethodName): string {
  return `/${methods[method].service}/${method}`;
}

function load<Request, Response>(
  method: MethodName,
  encode: (request: Request) => Uint8Array,
  decode: (bytes: Uint8Array) => Response | null,
): Stub<Request, Response> {
  const { service, responseStream } = methods[method];
  // The definition lacks the codecs that only a server needs.
  const definition = {
    path: pathOf(method),
    requestStream: false,
    responseStream,
    requestSerialize: (request: Request) => asBuffer(encode(request)),
    responseDeserialize: (bytes: Buffer) => decode(bytes) ?? MALFORMED,
  } as MethodDefinition<Request, unknown>;
  return stubIn(loadPackageDefinition({ [service]: { [method]: definition } }), service, method);
}
