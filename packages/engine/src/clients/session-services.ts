import type { TreeApi, WatchTableApi } from '@grove/tree';
import type { Admission } from '../admission/admission';
import type { MissedEventsPort } from '../api';
import type { Authenticator } from '../authentication/authenticator';
import type { RequestMemory } from '../admission/request-memory';
import type { SessionAdmission } from '../admission/session-admission';
import type { FairScheduler } from '../fairness/fair-scheduler';
import type { SessionCounts } from '../fairness/session-counts';
import type { TrafficSampler } from '../traffic/traffic-sampler';
import type { Forwarder } from '../log/forwarder';
import type { SlowRequests } from '../log/slow-requests';
import type { EngineObserver } from '../ports';
import type { ReadBarrier } from '../reads/read-barrier';
import type { ReadBudget } from '../reads/read-budget';
import type { WatchBudget } from '../watches/watch-budget';
import type { BufferedConnection, SessionWatcher } from './connection-roles';
import type { ResumeGate } from './resume-gate';
import type { AttachQueue } from './session-attach-queue';
import type { SessionReports } from './session-reports';

/** The services that a replica provides to its session connections. */
export interface SessionServices {
  readonly replica: number;
  readonly limits: {
    readonly maxFrameBytes: number;
    readonly maxOutstandingRequests: number;
    readonly maxClientBacklogBytes: number;
    readonly maxBacklogBytes: number;
    readonly maxWatchesPerSession: number;
  };
  readonly admission: Admission;
  readonly sessionAdmission: SessionAdmission;
  readonly fairness: FairScheduler;
  readonly sessionCounts: SessionCounts;
  readonly forwarder: Forwarder;
  readonly slow: SlowRequests;
  readonly barrier: ReadBarrier;
  readonly resumeGate: ResumeGate;
  readonly readTurn: ReadBudget;
  readonly attaches: AttachQueue;
  readonly reports: SessionReports;
  readonly watches: WatchTableApi<SessionWatcher>;
  readonly watchBudget: WatchBudget;
  readonly missedEvents?: MissedEventsPort | undefined;
  readonly requestMemory: RequestMemory;
  /** Progress of event delivery for applied entries. */
  readonly events: { readonly isPending: boolean; readonly deliveredZxid: number };
  tree(): TreeApi;
  nowMs(): number;
  /** Returns true if the state is recent enough for local reads. */
  isFreshInTurn(): boolean;
  /** Returns the session timeout granted for a requested timeout. */
  negotiateTimeoutMs(requestedMs: number): number;
  /** Generates a session secret. */
  newSecret(): Uint8Array;
  hashSecret(secret: Uint8Array): Uint8Array;
  readonly logins: Authenticator;
  /** The superuser's digest identity, or an empty string if none is configured. */
  readonly superuser: string;
  /** Schedules a flush of the connection at the end of this tick. */
  markDirty(connection: BufferedConnection): void;
  /** Like `markDirty`, for an event or a bookmark, which may be sent together with those of the next ticks. */
  markEvent(connection: BufferedConnection, bytes: number): void;
  /** Pauses the apply loop until `releaseApply`, so that work spanning several ticks sees a single state. */
  holdApply(holder: object): void;
  releaseApply(holder: object): void;
  /** Sends the gathered writes now, instead of at the end of this tick. */
  forwardNow(): void;
  readonly shares: TrafficSampler;
  readonly observe: EngineObserver;
  countReads(count: number): void;
  countWrite(): void;
  /** Counts one response to a write. Each call corresponds to an earlier `countWrite` call. */
  countAnswer(): void;
}
