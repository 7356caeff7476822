import type { Member, ReplicaId } from '@grove/raft';
import type { Probe } from '../consensus/bootstrap-settings';
import type { Context } from '../context';
import { replacement } from './configuration-rules';

/** Admission normally takes a few round trips. If a replica waits longer than this, a warning is logged once. */
const WARN_AFTER_MS = 2_000;
const CHALLENGES = 2 ** 52;

interface PendingProbe {
  readonly incarnation: string;
  readonly sinceMs: number;
  isLogged: boolean;
}

/**
 * Runs on the leader and admits a new incarnation (data directory) of a member. The member is either a newly added replica or a replica
 * that has lost its data directory.
 *
 * Admission revokes the previous incarnation's vote, so a process that was started with the wrong replica ID must not be admitted. The new
 * process must therefore echo a challenge sent to the member's registered address, and the previous incarnation must be unreachable.
 */
export class IncarnationAdmission {
  private readonly challenges = new Map<ReplicaId, { readonly address: string; readonly challenge: number }>();
  private readonly pendingProbes = new Map<ReplicaId, PendingProbe>();

  constructor(private readonly context: Context) {}

  forget(): void {
    this.challenges.clear();
    this.pendingProbes.clear();
  }

  /**
   * Returns the challenge number that a member must echo to verify its address, or 0 if messages to the member are not currently sent to
   * its registered address.
   */
  challengeOf(id: ReplicaId): number {
    const { context } = this;
    const member = context.leader.isReadyLeader ? context.raft.config.members.find((each) => each.id === id) : undefined;
    if (member === undefined || context.addresses.currentAddressOf(id) !== member.peerAddress) return 0;
    const known = this.challenges.get(id);
    if (known?.address === member.peerAddress) return known.challenge;
    const challenge = 1 + Math.floor(context.ports.random.next() * CHALLENGES);
    this.challenges.set(id, { address: member.peerAddress, challenge });
    return challenge;
  }

  take(probe: Probe): void {
    const { context } = this;
    const { raft } = context;
    const config = context.leader.isReadyLeader ? replacement(raft.config, probe) : null;
    const member = raft.config.members.find(({ id }) => id === probe.replica);
    if (config === null || member === undefined) return;
    const isReachable = member.incarnation !== '' && raft.isPeerActive(member.id);
    if (isReachable || probe.proof === 0 || probe.proof !== this.challengeOf(member.id)) {
      this.warnIfWaiting(probe, member, isReachable);
      return;
    }
    this.pendingProbes.delete(member.id);
    context.step({ type: 'proposeConfig', config });
  }

  private warnIfWaiting({ replica, incarnation, peerAddress }: Probe, member: Member, isReachable: boolean): void {
    const nowMs = this.context.nowMs();
    const known = this.pendingProbes.get(replica);
    if (known?.incarnation !== incarnation) {
      this.pendingProbes.set(replica, { incarnation, sinceMs: nowMs, isLogged: false });
      return;
    }
    if (known.isLogged || nowMs - known.sinceMs < WARN_AFTER_MS) return;
    known.isLogged = true;
    const reason = isReachable
      ? 'a process with an empty data directory is using the ID of a running member and was not admitted; stop that process'
      : peerAddress === member.peerAddress
        ? 'a process with an empty data directory has not been admitted yet: it has stopped, is unreachable at the registered address of its member ID, or its version is too old'
        : 'a member with an empty data directory is connecting from an address other than its registered one; run grove member move to admit it';
    this.context.host.log('warn', reason, { replica, incarnation, asksFrom: peerAddress, membersHaveItAt: member.peerAddress });
  }
}
