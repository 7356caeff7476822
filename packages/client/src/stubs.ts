import { loadPackageDefinition } from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/grpc-js';
import { decodeDiffResponse, decodeExamination, decodeGetHistoryInfoResponse, decodeListChangesResponse } from '@grove/wire';
import { decodeReadAtResponse, decodeRelayResponse, decodeRestoreResponse } from '@grove/wire';
import { decodeSavedSnapshotPart, decodeStatusResponse, encodeDiffRequest, encodeImportBatch } from '@grove/wire';
import { encodeListChangesRequest, encodeMembershipChange, encodeReadAtRequest, encodeRelayRequest } from '@grove/wire';
import { encodeRestoreRequest, messageCodec } from '@grove/wire';
import type { CallOptions, Encodable, Messages, RelayRequest } from '@grove/wire';
import { asBuffer } from './grpc-channel';
import { MALFORMED, stubIn } from './stub-calls';
import type { Stub } from './stub-calls';

/**
 * The stubs of the administrative RPCs. Their package definition uses the codecs that the build generates from proto/, because an
 * application's bundle has no .proto files for proto-loader to read.
 */

function rpc<Fields, Response>(
  service: string,
  encode: (fields: Fields, call: CallOptions) => Uint8Array,
  decode: (bytes: Uint8Array) => Response | null,
  responseStream = false,
) {
  return { service: `grove.v1.${service}Service`, encode, decode, responseStream };
}

function encoder<Name extends keyof Messages>(name: Name) {
  return (fields: Encodable<Omit<Messages[Name], 'call'>>, call: CallOptions) =>
    messageCodec.encode(name, { ...(fields as object), call } as unknown as Encodable<Messages[Name]>);
}

function decoder<Name extends keyof Messages>(name: Name) {
  return (bytes: Uint8Array) => messageCodec.decode(name, bytes);
}

const rpcs = {
  GetServerInfo: rpc('Coordination', encoder('GetServerInfoRequest'), decoder('GetServerInfoResponse')),
  CloseSession: rpc('Coordination', encoder('CloseSessionRequest'), decoder('CloseSessionResponse')),
  Status: rpc('Maintenance', encoder('StatusRequest'), decodeStatusResponse),
  InitializeCluster: rpc('Maintenance', encoder('InitializeClusterRequest'), decoder('InitializeClusterResponse')),
  ListMembers: rpc('Maintenance', encoder('ListMembersRequest'), decoder('ListMembersResponse')),
  ChangeMembers: rpc('Maintenance', encodeMembershipChange, decoder('ChangeMembersResponse')),
  TransferLeadership: rpc('Maintenance', encoder('TransferLeadershipRequest'), decoder('TransferLeadershipResponse')),
  TerminateSession: rpc('Maintenance', encoder('TerminateSessionRequest'), decoder('TerminateSessionResponse')),
  ImportState: rpc('Maintenance', encodeImportBatch, decoder('ImportStateResponse')),
  SaveSnapshot: rpc('Maintenance', encoder('SaveSnapshotRequest'), decodeSavedSnapshotPart, true),
  Examine: rpc('Diagnostics', encoder('ExamineRequest'), decodeExamination),
  ListSessions: rpc('Diagnostics', encoder('ListSessionsRequest'), decoder('ListSessionsResponse')),
  ListTraffic: rpc('Diagnostics', encoder('ListTrafficRequest'), decoder('ListTrafficResponse')),
  RecordBackup: rpc('Diagnostics', encoder('RecordBackupRequest'), decoder('RecordBackupResponse')),
  Relay: rpc('Diagnostics', (request: RelayRequest) => encodeRelayRequest(request), decodeRelayResponse),
  GetHistoryInfo: rpc('History', encoder('GetHistoryInfoRequest'), decodeGetHistoryInfoResponse),
  PurgeHistory: rpc('History', encoder('PurgeHistoryRequest'), decoder('PurgeHistoryResponse')),
  ListChanges: rpc('History', encodeListChangesRequest, decodeListChangesResponse, true),
  ReadAt: rpc('History', encodeReadAtRequest, decodeReadAtResponse, true),
  Diff: rpc('History', encodeDiffRequest, decodeDiffResponse, true),
  Restore: rpc('History', encodeRestoreRequest, decodeRestoreResponse, true),
};

export type Method = keyof typeof rpcs;
export type FieldsOf<M extends Method> = Parameters<(typeof rpcs)[M]['encode']>[0];
export type ResponseOf<M extends Method> = NonNullable<ReturnType<(typeof rpcs)[M]['decode']>>;

/** A request message. If `call` omits an option, it has its zero value. */
export interface RequestOf<M extends Method> {
  readonly fields: FieldsOf<M>;
  readonly call?: Partial<CallOptions>;
}

const NO_OPTIONS: CallOptions = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };

const stubs: Partial<Record<Method, unknown>> = {};

/** Returns the stub of an RPC. It is built on first use, so that a program without such calls does not load grpc-js. */
export function stubOf<M extends Method>(method: M): Stub<RequestOf<M>, ResponseOf<M>> {
  const { service, encode, decode, responseStream } = rpcs[method];
  const encodeRequest = ({ fields, call }: RequestOf<M>): Uint8Array => encode(fields as never, { ...NO_OPTIONS, ...call });
  return (stubs[method] ??= load<RequestOf<M>, unknown>(service, method, encodeRequest, decode, responseStream)) as Stub<
    RequestOf<M>,
    ResponseOf<M>
  >;
}

/** Returns the stub of a unary RPC whose caller encodes the request itself. `service` is fully qualified. */
export function encodedStub<Response>(
  service: string,
  method: string,
  decode: (bytes: Uint8Array) => Response | null,
): Stub<Uint8Array, Response> {
  return load(service, method, (bytes: Uint8Array) => bytes, decode, false);
}

function load<Request, Response>(
  service: string,
  method: string,
  encode: (request: Request) => Uint8Array,
  decode: (bytes: Uint8Array) => Response | null,
  responseStream: boolean,
): Stub<Request, Response> {
  // The definition lacks the codecs that only a server needs.
  const definition = {
    path: `/${service}/${method}`,
    requestStream: false,
    responseStream,
    requestSerialize: (request: Request) => asBuffer(encode(request)),
    responseDeserialize: (bytes: Buffer) => decode(bytes) ?? MALFORMED,
  } as MethodDefinition<Request, unknown>;
  return stubIn(loadPackageDefinition({ [service]: { [method]: definition } }), service, method);
}
