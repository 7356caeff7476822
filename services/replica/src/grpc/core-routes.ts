import { fixedLimits, type EngineApi, type EngineOptions, type PartSink } from '@grove/engine';
import { decodeMessage, encodeMessage, membershipChangeIn, type ServerInfo } from '@grove/wire';
import { statusReport } from '../health/status-report';
import { version } from '../version';
import { initializeHandler } from './initialize-route';
import { operationRoutes } from './operation-routes';
import { terminateSessionHandler } from './terminate-session-route';
import { refuse, routes, whenPermitted, type UnaryRoutes } from './unary-method';

/**
 * How far an ImportState request may exceed `--frame-max-bytes`. It carries a znode's Stat and ACL together with data that filled a client's
 * request.
 */
const IMPORT_EXTRA_BYTES = 512 * 1024;

/** Returns the routes of grove.v1.CoordinationService. The session methods are for clients that do not use the Session stream. */
export function coordinationRoutes(engine: EngineApi, options: EngineOptions): UnaryRoutes {
  return {
    ...operationRoutes(engine),
    ...routes({
      OpenSession: ({ timeoutMs, call }, reply, caller) =>
        engine.openSession(timeoutMs, reply.respond, caller, undefined, call.credentials),
      KeepAlive: (request, reply, caller) => engine.keepAlive(request, reply.respond, caller),
      CloseSession: (request, reply) => engine.closeSession(request, reply.respond),
      GetServerInfo: (_request, reply) => reply.send(serverInfo(engine, options)),
    }),
  };
}

/** Returns the routes of grove.v1.MaintenanceService. */
export function maintenanceRoutes(engine: EngineApi, { maxFrameBytes }: EngineOptions): UnaryRoutes {
  return {
    ...routes({
      Status: (_request, reply) => reply.send(statusReport(engine)),
      InitializeCluster: initializeHandler(engine),
      ListMembers: ({ call }, reply, caller) => engine.listMembers({ ...call, caller }, reply.respond),
      ChangeMembers: (request, reply, caller) => {
        const change = membershipChangeIn(request);
        if (change === null) reply.malformed();
        else engine.changeMembers({ ...request.call, caller }, change, reply.respond);
      },
      TransferLeadership: ({ call, to }, reply, caller) =>
        whenPermitted(engine, { ...call, caller }, 'transferLeadership', reply, () =>
          engine.transferLeadership(to === 0 ? null : to, (result) =>
            result.ok ? reply.send({ leader: result.value }) : refuse(reply, result),
          ),
        ),
      TerminateSession: terminateSessionHandler(engine),
      SaveSnapshot: ({ call }, reply, caller) => reply.parts((sink) => engine.saveSnapshot({ ...call, caller }, withVersion(sink))),
    }),
    ...routes(
      { ImportState: ({ call, ...batch }, reply, caller) => engine.importState({ ...call, caller }, batch, reply.respond) },
      maxFrameBytes + IMPORT_EXTRA_BYTES,
    ),
  };
}

function serverInfo(engine: EngineApi, options: EngineOptions): ServerInfo {
  return {
    version,
    featureLevel: engine.status().featureLevel,
    clusterId: engine.clusterId,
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
  };
}

/** Wraps a sink so that the software version is added to the snapshot header. The engine does not know the version. */
function withVersion(sink: PartSink): PartSink {
  let isFirst = true;
  return {
    send: (part) => {
      const first = isFirst ? decodeMessage('SaveSnapshotResponse', part) : null;
      isFirst = false;
      sink.send(
        first !== null && 'header' in first ? encodeMessage('SaveSnapshotResponse', { header: { ...first.header, version } }) : part,
      );
    },
    backlogBytes: () => sink.backlogBytes(),
    end: (code, message, retryAfterMs) => sink.end(code, message, retryAfterMs),
  };
}
