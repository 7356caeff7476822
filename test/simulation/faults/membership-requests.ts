import type { MembershipCall, SessionResult } from '@grove/engine';
import type { Membership, MembershipChange } from '@grove/wire';
import { Phase, type EventQueue } from '../environment/event-queue';
import { SUPERUSER } from '../invariants/final-state';
import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';

export const AS_SUPERUSER: MembershipCall = {
  sessionId: 0,
  sessionSecret: new Uint8Array(0),
  linearizable: true,
  minZxid: 0,
  caller: { identities: [SUPERUSER] },
};
const FIRST_MARK = 10_000;

export interface MembershipRequestRecord {
  /** ID of the replica that received the request. */
  readonly by: number;
  /** The requested change, or null for a request to list the members. */
  readonly change: MembershipChange | null;
  /** A unique client address that identifies this change in the log, or null if the change does not set a client address. */
  readonly mark: string | null;
  /** The highest membership version that had been returned before this request was sent. */
  readonly reportedVersion: number;
  /** The response, or null until it arrives. It stays null if the replica exits before responding. */
  result: SessionResult<Membership> | null;
}

/** Sends operators' membership requests and records the responses. */
export class MembershipRequests {
  readonly all: MembershipRequestRecord[] = [];
  private reportedVersion = 0;
  private marks = FIRST_MARK;

  constructor(
    private readonly queue: EventQueue,
    private readonly trace: Trace,
    private readonly onStateExposed: (replica: SimulatedReplica, process: ReplicaProcess, zxid: number) => void,
  ) {}

  /** Number of changes reported as successful. */
  get done(): number {
    return this.all.filter(({ change, result }) => change !== null && result?.ok === true).length;
  }

  get refused(): number {
    return this.all.filter(({ change, result }) => change !== null && result?.ok === false).length;
  }

  /** Returns a unique client address, by which a change can be identified in the log. */
  mark(replica: number): string {
    this.marks++;
    return `r${replica}:${this.marks}`;
  }

  /**
   * Sends a request. Returns false if the replica is down. `done` receives the response, and is never called if the process exits first.
   */
  send(
    replica: SimulatedReplica,
    change: MembershipChange | null,
    mark: string | null,
    done: (result: SessionResult<Membership>) => void,
  ): boolean {
    const { process } = replica;
    if (process === null) return false;
    const { reportedVersion } = this;
    const request: MembershipRequestRecord = { by: replica.id, change, mark, reportedVersion, result: null };
    this.all.push(request);
    this.queue.after(0, process, Phase.io, () => {
      const onResponse = (result: SessionResult<Membership>): void => {
        request.result = result;
        if (result.ok) {
          const { members, version } = result.value;
          this.reportedVersion = Math.max(this.reportedVersion, version);
          // Report the membership version to the invariants, as state that the replica has applied, only if the replica is still a member.
          // A removed replica learns the new version from a peer without applying it.
          if (members.some((member) => member.replica === replica.id && member.incarnation !== ''))
            this.onStateExposed(replica, process, version);
        }
        if (this.trace.enabled) {
          const outcome = result.ok ? `version ${result.value.version}` : `${result.code} ${result.message}`;
          this.trace.add('operator', `replica ${replica.id} responds to ${JSON.stringify(change ?? 'list members')}: ${outcome}`);
        }
        done(result);
      };
      if (this.trace.enabled) this.trace.add('operator', `replica ${replica.id} receives ${JSON.stringify(change ?? 'list members')}`);
      if (change === null) process.engine?.listMembers(AS_SUPERUSER, onResponse);
      else process.engine?.changeMembers(AS_SUPERUSER, change, onResponse);
    });
    return true;
  }
}
