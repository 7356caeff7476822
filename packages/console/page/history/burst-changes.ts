import type { BurstChange } from '@grove/diagnosis';
import { isEphemeral } from '../tree/znode';
import type { Change } from './history-calls';

/** Adapts the changes in proto3 JSON to the rule that recognizes recursive deletions. */

const types = {
  CHANGE_TYPE_CREATED: 'created',
  CHANGE_TYPE_DELETED: 'deleted',
  CHANGE_TYPE_DATA_CHANGED: 'dataChanged',
  CHANGE_TYPE_ACL_CHANGED: 'aclChanged',
  CHANGE_TYPE_SEQUENCE_ADVANCED: 'sequenceAdvanced',
} as const;

const causes = {
  CHANGE_CAUSE_WRITE: 'write',
  CHANGE_CAUSE_SESSION_CLOSED: 'sessionClosed',
  CHANGE_CAUSE_SESSION_EXPIRED: 'sessionExpired',
  CHANGE_CAUSE_CLUSTER: 'cluster',
} as const;

export interface AdaptedChange extends BurstChange {
  readonly source: Change;
}

export function burstChangeOf(source: Change): AdaptedChange {
  const stat = source.before?.stat;
  return {
    source,
    zxid: Number(source.zxid),
    timeMs: Number(source.timeMs ?? 0),
    type: types[source.type],
    path: source.path,
    cause: causes[source.cause],
    sessionId: Number(source.sessionId ?? 0),
    identities: (source.identities ?? []).map(({ scheme = '', id = '' }) => ({ scheme, id })),
    before: stat === undefined ? null : { stat: { czxid: Number(stat.czxid ?? 0), kind: isEphemeral(stat) ? 'ephemeral' : 'persistent' } },
  };
}
