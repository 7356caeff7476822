import type { Caller, EngineApi } from '@grove/engine';
import { CLUSTER_ID_METADATA, ErrorCode, isClusterId, withClusterId } from '@grove/wire';
import { callFailure } from './call-failure';
import { noopHandler, type CallFailure, type Method } from './grpc-call';

type ClusterIdSource = Pick<EngineApi, 'clusterId'>;

/** Maximum length of a stored header value. It exceeds the length of a UUID, so a truncated value is still invalid. */
const HEADER_CHARS_MAX = 64;

/** Adds the value of a call's `grove-cluster-id` header to the caller. An empty value means that any cluster is acceptable. */
export function withExpectedCluster(caller: Caller, header: string | undefined): Caller {
  return header === undefined || header === '' ? caller : { ...caller, expectedClusterId: header.slice(0, HEADER_CHARS_MAX) };
}

/** Wraps a method so that it never sees a call that is meant for another cluster. A replica without a cluster ID accepts every call. */
export function clusterChecked(engine: ClusterIdSource, method: Method): Method {
  return (call) => {
    const expected = call.caller.expectedClusterId;
    const failure = expected === undefined ? null : refusalOf(expected, engine.clusterId);
    if (failure === null) return method(call);
    call.fail(failure);
    return noopHandler;
  };
}

function refusalOf(expected: string, clusterId: string): CallFailure | null {
  if (expected === clusterId) return null;
  if (!isClusterId(expected)) {
    const message = `${CLUSTER_ID_METADATA} must be a UUID, not '${expected}'; use the cluster_id that GetServerInfo returns`;
    return callFailure({ code: ErrorCode.BADARGUMENTS, message });
  }
  if (clusterId === '' || expected.toLowerCase() === clusterId) return null;
  const message = `this replica belongs to cluster ${clusterId}, but the call is for cluster ${expected}; check the client's endpoints`;
  return callFailure({ code: ErrorCode.WRONGCLUSTER, message, clusterId });
}

/** Adds the cluster ID to one response of a Session or Watch stream: the first response after the replica has an ID. */
export class ClusterIdAnnouncer {
  private isAnnounced = false;

  constructor(private readonly engine: ClusterIdSource) {}

  stamp(response: Uint8Array): Uint8Array {
    if (this.isAnnounced) return response;
    const { clusterId } = this.engine;
    if (clusterId === '') return response;
    this.isAnnounced = true;
    return withClusterId(response, clusterId);
  }
}
