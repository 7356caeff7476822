import type { Input, Member, Raft, ReplicaId } from '@grove/raft';
import type { ControlMessage } from '@grove/wire';
import type { Host } from '../ports';
import { replacement } from './configuration-rules';

export type Probe = Extract<ControlMessage, { type: 'probe' }>;

export interface MemberLookup {
  readonly log: Host['log'];
  raft(): Raft;
  step(input: Input): void;
  /** Returns true if this replica is the leader and has committed its no-op entry. */
  leadsReadily(): boolean;
  /** Returns the address in use for a peer. */
  addressOf(peer: ReplicaId): string | undefined;
  /** Returns a random number in [0, 1). */
  random(): number;
  nowMs(): number;
}

/** Admission normally takes a few round trips. A replica that waits longer than this is logged once. */
const SAY_AFTER_MS = 2_000;
const CHALLENGES = 2 ** 52;

interface Asking {
  readonly incarnation: string;
  readonly sinceMs: number;
  isSaid: boolean;
}

/**
 * Admits a new incarnation of a member on the leader: a newly added replica, or one that has lost its data directory.
 *
 * Admission revokes the previous incarnation's vote, and a process may have been started with the wrong ID. The process must therefore echo
 * a challenge sent to the member's registered address, and the previous incarnation must be unreachable.
 */
export class VolumeReplacement {
  private readonly challenges = new Map<ReplicaId, { readonly address: string; readonly challenge: number }>();
  private readonly asking = new Map<ReplicaId, Asking>();

  constructor(private readonly host: MemberLookup) {}

  forget(): void {
    this.challenges.clear();
    this.asking.clear();
  }

  /** Returns the challenge for a member, or 0 if messages to it are not going to its registered address. */
  challengeOf(id: ReplicaId): number {
    const { host } = this;
    const member = host.leadsReadily() ? host.raft().config.members.find((each) => each.id === id) : undefined;
    if (member === undefined || host.addressOf(id) !== member.peerAddress) return 0;
    const known = this.challenges.get(id);
    if (known?.address === member.peerAddress) return known.challenge;
    const challenge = 1 + Math.floor(host.random() * CHALLENGES);
    this.challenges.set(id, { address: member.peerAddress, challenge });
    return challenge;
  }

  take(probe: Probe): void {
    const { host } = this;
    const raft = host.raft();
    const config = host.leadsReadily() ? replacement(raft.config, probe) : null;
    const member = raft.config.members.find(({ id }) => id === probe.replica);
    if (config === null || member === undefined) return;
    const isThere = member.incarnation !== '' && raft.hasHeard(member.id);
    if (isThere || probe.proof === 0 || probe.proof !== this.challengeOf(member.id)) {
      this.sayIfLong(probe, member, isThere);
      return;
    }
    this.asking.delete(member.id);
    host.step({ type: 'proposeConfig', config });
  }

  private sayIfLong({ replica, incarnation, peerAddress }: Probe, member: Member, isThere: boolean): void {
    const nowMs = this.host.nowMs();
    const known = this.asking.get(replica);
    if (known?.incarnation !== incarnation) {
      this.asking.set(replica, { incarnation, sinceMs: nowMs, isSaid: false });
      return;
    }
    if (known.isSaid || nowMs - known.sinceMs < SAY_AFTER_MS) return;
    known.isSaid = true;
    const why = isThere
      ? 'a process with an empty data directory is using the ID of a running member and was not admitted; stop that process'
      : peerAddress === member.peerAddress
        ? 'a process with an empty data directory was not admitted: it is unreachable at the registered address of its member ID, or its version is too old'
        : 'a member with an empty data directory is connecting from an address other than its registered one; run grove member move to admit it';
    this.host.log('warn', why, { replica, incarnation, asksFrom: peerAddress, membersHaveItAt: member.peerAddress });
  }
}
