export { defaultSessionOptions } from './session-options';
export type { SessionOptions } from './session-options';
export { SessionCore } from './session-core';
export type { SessionPorts } from './session-core';
export type { SessionState, StateListener } from './session-state';
export { PendingRequest } from './pending-requests';
export type { Answer, RequestCallback } from './pending-requests';
// eslint-disable-next-line @typescript-eslint/no-deprecated -- release 1326590 exported AnswerTaker
export type { AnswerTaker, ResponseHandler } from './delivery-order';
export type { PersistentListener, SessionWatchEvent, WatchListener } from './watch-registry';
export type { ClientClock, ClientConnection, ClientRandom, ClientTransport, ConnectionEvents, TimerHandle } from './ports';
export { Chroot } from './chroot';
export { ClusterMismatchError } from './cluster-mismatch-error';
export type { ExpectedCluster, ReportedCluster } from './cluster-mismatch-error';
export { GroveError } from './grove-error';
export { ReadOvertakenError } from './read-overtaken-error';
export { DataFormatError, decodeJson, withAccessors } from './data-accessors';
export type { DataAccessors, EventAccessors } from './data-accessors';
export { internalListener } from './internal-listeners';
