import { fixedLimits, type EngineApi, type EngineOptions, type PartSink, type SessionResult } from '@grove/engine';
import {
  decodeCloseSessionRequest,
  decodeImportBatch,
  decodeKeepAliveRequest,
  decodeListMembersRequest,
  decodeMembershipChange,
  decodeNumberedRequest,
  decodeOpenSessionRequest,
  decodeSaveSnapshotRequest,
  decodeSavedSnapshotPart,
  encodeCloseSessionResponse,
  encodeKeepAliveResponse,
  encodeMembership,
  encodeNewLeader,
  encodeOpenSessionResponse,
  encodeSavedSnapshotHeader,
  encodeServerInfo,
  encodeStatusResponse,
  isEmptyRequest,
  messageCodec,
} from '@grove/wire';
import { statusReport } from '../process/status-report';
import { version } from '../version';
import { initializeRoute } from './initialize-route';
import { operationRoutes } from './operation-routes';
import { terminateSessionRoute } from './terminate-session-route';
import { refuse, respond, route, whenPermitted, type UnaryReply, type UnaryRoutes } from './unary-method';

/**
 * How far an ImportState request may exceed `--frame-max-bytes`. It carries a znode's Stat and ACL together with data that filled a client's
 * request.
 */
const IMPORT_EXTRA_BYTES = 512 * 1024;

/** Returns the routes of grove.v1.CoordinationService. The session methods are for clients that do not use the Session stream. */
export function coordinationRoutes(engine: EngineApi, options: EngineOptions): UnaryRoutes {
  return {
    ...operationRoutes(engine),
    OpenSession: route(decodeOpenSessionRequest, ({ timeoutMs, call }, reply, caller) =>
      engine.openSession(timeoutMs, respondToSession(reply, encodeOpenSessionResponse), caller, undefined, call.credentials),
    ),
    KeepAlive: route(decodeKeepAliveRequest, (request, reply, caller) =>
      engine.keepAlive(request, respondToSession(reply, encodeKeepAliveResponse), caller),
    ),
    CloseSession: route(decodeCloseSessionRequest, (request, reply) =>
      engine.closeSession(request, respondToSession(reply, encodeCloseSessionResponse)),
    ),
    GetServerInfo: route(decodeEmpty, (_request, reply) => reply.ok(serverInfo(engine, options))),
  };
}

/** Returns the routes of grove.v1.MaintenanceService. */
export function maintenanceRoutes(engine: EngineApi, { maxFrameBytes }: EngineOptions): UnaryRoutes {
  return {
    Status: route(decodeEmpty, (_request, reply) => reply.ok(encodeStatusResponse(statusReport(engine)))),
    InitializeCluster: initializeRoute(engine),
    ListMembers: route(decodeListMembersRequest, (call, reply, caller) =>
      engine.listMembers({ ...call, caller }, respond(reply, encodeMembership)),
    ),
    ChangeMembers: route(decodeMembershipChange, ({ call, change }, reply, caller) =>
      engine.changeMembers({ ...call, caller }, change, respond(reply, encodeMembership)),
    ),
    TransferLeadership: route(decodeNumberedRequest, ({ call, number }, reply, caller) =>
      whenPermitted(engine, { ...call, caller }, 'transferLeadership', reply, () =>
        engine.transferLeadership(number === 0 ? null : number, respond(reply, encodeNewLeader)),
      ),
    ),
    TerminateSession: terminateSessionRoute(engine),
    SaveSnapshot: route(decodeSaveSnapshotRequest, (call, reply, caller) =>
      reply.parts((sink) => engine.saveSnapshot({ ...call, caller }, withVersion(sink))),
    ),
    ImportState: route(
      decodeImportBatch,
      ({ call, batch }, reply, caller) => {
        const done = respond(reply, ({ zxid }: { readonly zxid: number }) => messageCodec.encode('ImportStateResponse', { zxid }));
        engine.importState({ ...call, caller }, batch, done);
      },
      maxFrameBytes + IMPORT_EXTRA_BYTES,
    ),
  };
}

function decodeEmpty(bytes: Uint8Array): object | null {
  return isEmptyRequest(bytes) ? {} : null;
}

/** Like `respond`, but suggests the default retry delay to a throttled client if the engine has suggested none. */
function respondToSession<Value>(reply: UnaryReply, encode: (value: Value) => Uint8Array): (result: SessionResult<Value>) => void {
  return (result) => {
    if (result.ok) reply.ok(encode(result.value));
    else refuse(reply, result);
  };
}

function serverInfo(engine: EngineApi, options: EngineOptions): Uint8Array {
  return encodeServerInfo({
    version,
    featureLevel: engine.status().featureLevel,
    ...(engine.clusterId !== '' && { clusterId: engine.clusterId }),
    replica: options.replica,
    maxDataBytes: options.maxDataBytes,
    maxFrameBytes: options.maxFrameBytes,
    maxMultiParts: options.maxMultiParts,
    minSessionTimeoutMs: options.sessionTimeoutMsMin,
    maxSessionTimeoutMs: options.sessionTimeoutMsMax,
    defaultSessionTimeoutMs: options.sessionTimeoutMsDefault,
    maxOutstandingRequests: options.maxOutstandingRequests,
    maxSessions: options.maxSessions,
    maxWatchesPerSession: options.maxWatchesPerSession,
    maxPendingBytes: options.maxPendingBytes,
    reapIntervalMs: options.reapIntervalMs,
    ...fixedLimits,
  });
}

/** Wraps a sink so that the software version is added to the snapshot header. The engine does not know the version. */
function withVersion(sink: PartSink): PartSink {
  let isFirst = true;
  return {
    send: (part) => {
      const first = isFirst ? decodeSavedSnapshotPart(part) : null;
      isFirst = false;
      sink.send(first?.type === 'header' ? encodeSavedSnapshotHeader({ ...first.header, version }) : part);
    },
    backlogBytes: () => sink.backlogBytes(),
    end: (code, message, retryAfterMs) => sink.end(code, message, retryAfterMs),
  };
}
