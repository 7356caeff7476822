import type { Context } from '@grove/engine/internal/context';
import { Phase, type EventQueue } from '../environment/event-queue';
import { stepTowards, type Member } from '@grove/raft';
import type { Membership, MembershipChange } from '@grove/wire';
import { internalsOf } from '../environment/engine-internals';
import type { MembershipRequests } from './membership-requests';
import type { SeededRandom } from '@grove/test-kit';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';

/** Interval at which the operator polls the cluster. */
const POLL_INTERVAL_MS = 50;
const WATCH_EVERY_MS = 200;
/**
 * Interval between the membership requests that are sent to a newly elected leader. It is short enough that a request arrives between a
 * follower's first response and the leader's first commit, a window that lasts for only one disk write.
 */
const EARLY_CHANGE_INTERVAL_MS = 0.5;
/** Time that a replica's clients may need to notice that the replica was added to or removed from the cluster. */
const UNSETTLED_MS = 1_500;
/** Maximum time that a request can remain in flight after the replica that received it has crashed. */
const LATE_MS = 2_000;
/** Time without a leader after which the operator takes back a move that the cluster has not registered. */
const MOVE_BACK_MS = 5_000;

/** A membership task of the simulated operator. It is complete when the replica is a member at its target address. */
interface OperatorTask {
  readonly replica: SimulatedReplica;
  /** The replica stays removed until this time. */
  readonly backAtMs: number;
  /** Whether to wipe the data directory once the cluster no longer depends on it. */
  wipes: boolean;
  /** The replica's target peer address. */
  readonly address: string;
  /** Whether the replica moves to the new address before that address is updated in the cluster membership. */
  movesFirst: boolean;
}

/** The smallest number of voters with which the cluster tolerates the loss of one voter. */
const VOTERS_MIN = 3;

/**
 * Simulates an operator who changes the membership. A task starts only when all replicas are intact. The tasks are:
 * - Remove one or two members, sometimes wipe their data, and add them again.
 * - Add a new replica, sometimes as a replacement for a member that rejoins later.
 * - Move a replica to a new address.
 *
 * Two more kinds of change are made directly in the leader's engine. One demotes voters to learners, which the leader later promotes again.
 * The other swaps an observer with a voter in one step. In addition, a second operator may ask any replica at any time to list the members
 * or to change a client address.
 */
export class MembershipChanges {
  changes = 0;
  grown = 0;
  moved = 0;
  /** The lowest number of voters seen during the run. */
  votersMin = Infinity;
  private task: OperatorTask | null = null;
  /** Tasks queued after the current one. */
  private readonly next: OperatorTask[] = [];
  /** The replica that was made an observer and will replace a voter. */
  private swapped: SimulatedReplica | null = null;
  /** The replica to remove once the newly added replica is a voter. */
  private replaced: SimulatedReplica | null = null;
  /** The time until which the operator's last membership request may still be in flight. */
  private requestInFlightUntilMs = -Infinity;
  /** The last membership returned to the second operator (see `sendConcurrentRequest`). */
  private seen: Membership | null = null;
  /** The highest term in which a leader was seen, and the last time at which one was. */
  private leaderTerm = -1;
  private leaderSeenMs = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    /** The cluster's replicas. This class appends the replicas that it adds to the cluster. */
    private readonly replicas: SimulatedReplica[],
    /** Spare replicas that can be added. */
    private readonly spares: SimulatedReplica[],
    private readonly requests: MembershipRequests,
    private readonly trace: Trace,
    /** Reports that a replica is impaired until `untilMs`. */
    private readonly disturbed: (replica: number, untilMs: number) => void,
  ) {}

  /** Whether a membership task is in progress. */
  get isBusy(): boolean {
    return this.task !== null || this.swapped !== null;
  }

  demote(replica: SimulatedReplica): boolean {
    if (this.isBusy) return false;
    const ids = this.pickForRemoval(replica).map(({ id }) => id);
    for (const id of ids) this.disturbed(id, this.queue.nowMs + UNSETTLED_MS);
    return this.propose((members) => members.map((member) => (ids.includes(member.id) ? { ...member, voter: false } : member)));
  }

  remove(replica: SimulatedReplica, awayMs: number, wipes: boolean): boolean {
    const leaving = this.pickForRemoval(replica);
    if (this.isBusy || !this.sendRequest({ leaving: leaving.map(({ id }) => id) }, null)) return false;
    this.votersMin = Math.min(this.votersMin, this.replicas.length - leaving.length);
    const backAtMs = this.queue.nowMs + awayMs;
    for (const each of leaving.slice(1))
      this.next.push({ replica: each, backAtMs, wipes: false, address: each.peerAddress, movesFirst: false });
    this.begin({ replica, backAtMs, wipes, address: replica.peerAddress, movesFirst: false });
    return true;
  }

  /** Makes the replica an observer. A later membership change then promotes it and demotes another voter in a single step. */
  swap(replica: SimulatedReplica): boolean {
    if (this.isBusy) return false;
    this.swapped = replica;
    this.drive(replica, this.random.pick(this.replicas.filter((other) => other !== replica)));
    return true;
  }

  private drive(replica: SimulatedReplica, other: SimulatedReplica, isObserver = false): void {
    const { queue } = this;
    for (const { id } of [replica, other]) this.disturbed(id, queue.nowMs + UNSETTLED_MS);
    const raft = this.leader()?.raft ?? null;
    const member = raft?.config.members.find(({ id }) => id === replica.id);
    const isCommitted = raft !== null && raft.config.joint === undefined && raft.configIndex <= raft.commitIndex;
    if (isCommitted && isObserver && member?.voter === true) {
      this.swapped = null;
      return;
    }
    if (isCommitted && member !== undefined) {
      const isBack = member.observer === true;
      this.propose((members) =>
        members.map(({ observer: _, ...each }) => {
          if (each.id === replica.id) return isBack ? { ...each, voter: true } : { ...each, voter: false, observer: true };
          return isBack && each.id === other.id ? { ...each, voter: false } : each;
        }),
      );
    }
    queue.after(this.random.between(POLL_INTERVAL_MS, 4 * POLL_INTERVAL_MS), null, Phase.io, () =>
      this.drive(replica, other, isObserver || member?.observer === true),
    );
  }

  /**
   * Repeatedly requests a membership change from a newly elected leader. The leader must refuse until it has committed an entry of its own
   * term.
   */
  requestEarlyChanges(replica: SimulatedReplica): void {
    this.queue.after(EARLY_CHANGE_INTERVAL_MS, replica.process, Phase.io, () => {
      const context = internalsOf(replica);
      if (context?.raft.role !== 'leader' || context.raft.ready) return;
      context.step({ type: 'proposeConfig', config: { members: [...context.raft.config.members] } });
      this.requestEarlyChanges(replica);
    });
  }

  /** Returns the replicas to remove: `replica`, and sometimes a second replica if enough voters would remain. */
  private pickForRemoval(replica: SimulatedReplica): SimulatedReplica[] {
    if (this.replicas.length < VOTERS_MIN + 2 || this.random.chance(0.3)) return [replica];
    return [replica, this.random.pick(this.replicas.filter((other) => other !== replica))];
  }

  /** Adds a new replica to the cluster. Its process starts either before or after the request to add it. */
  grow(): boolean {
    const replica = this.isBusy ? undefined : this.spares.shift();
    if (replica === undefined) return false;
    const replaced = this.random.chance(0.5) ? this.random.pick(this.replicas) : null;
    this.replicas.push(replica);
    this.grown++;
    if (this.trace.enabled) this.trace.add('operator', `adds new replica ${replica.id}`);
    this.queue.after(this.random.below(500), null, Phase.io, () => replica.start());
    this.replaced = replaced;
    if (replaced !== null) {
      this.next.push({ replica: replaced, backAtMs: this.queue.nowMs, wipes: false, address: replaced.peerAddress, movesFirst: false });
    }
    this.begin({ replica, backAtMs: this.queue.nowMs, wipes: false, address: replica.peerAddress, movesFirst: true });
    return true;
  }

  move(replica: SimulatedReplica): boolean {
    if (this.isBusy) return false;
    this.moved++;
    const address = `r${replica.id}:${8_000 + this.moved}`;
    this.begin({ replica, backAtMs: this.queue.nowMs, wipes: false, address, movesFirst: this.random.chance(0.5) });
    return true;
  }

  /** Lets the second operator send a request every `everyMs` on average, until `untilMs`. */
  sendConcurrentRequests(firstAfterMs: number, everyMs: number, untilMs: number): void {
    this.queue.after(firstAfterMs, null, Phase.io, () => {
      if (this.queue.nowMs >= untilMs) return;
      this.sendConcurrentRequest();
      this.sendConcurrentRequests(this.random.exponential(everyMs), everyMs, untilMs);
    });
  }

  /**
   * Simulates a second, concurrent operator, which asks a random replica to change a member's client address or to list the members. That
   * replica may be running either the previous or the current version of Grove.
   */
  private sendConcurrentRequest(): boolean {
    const { random, seen } = this;
    const recipient = random.pick(this.replicas);
    const isQuestion = seen === null || random.chance(0.3);
    if (isQuestion) {
      return this.requests.send(recipient, null, null, (result) => {
        if (result.ok) this.seen = result.value;
      });
    }
    const member = random.pick(seen.members);
    const mark = this.requests.mark(member.replica);
    const joining = [{ replica: member.replica, peerAddress: member.peerAddress, clientAddress: mark }];
    const members = seen.members.map((each) => (each === member ? { ...each, clientAddress: mark } : each));
    const named = random.chance(0.6) ? { version: seen.version } : {};
    const of = random.chance(0.3) ? { version: seen.version, members } : { ...named, joining };
    this.changes++;
    return this.requests.send(recipient, changeOf(of), mark, (result) => {
      if (result.ok) this.seen = result.value;
    });
  }

  /**
   * Periodically checks the members' peer addresses, and corrects any address that a delayed request has set back to an old value. The
   * correction does not wait for a move or a swap, which the leader refuses while it would leave no reachable quorum.
   */
  watchAddresses(): void {
    const { task } = this;
    const isMoving = task !== null && task.address !== task.replica.peerAddress;
    const context = task !== null && !isMoving ? null : this.leader();
    for (const { id, peerAddress } of context?.committedConfig.members ?? []) {
      const replica = this.replicas[id - 1];
      if (replica === undefined || replica.peerAddress === peerAddress || replica === task?.replica) continue;
      const correction = { replica, backAtMs: this.queue.nowMs, wipes: false, address: replica.peerAddress, movesFirst: true };
      if (task === null) this.begin(correction);
      else {
        this.next.unshift(task);
        this.task = correction;
      }
      break;
    }
    this.queue.after(WATCH_EVERY_MS, null, Phase.io, () => this.watchAddresses());
  }

  private begin(task: OperatorTask): void {
    this.task = task;
    this.pollTask();
  }

  private pollTask(): void {
    const { task, queue } = this;
    if (task === null) return;
    const { replica, address } = task;
    this.disturbed(replica.id, queue.nowMs + UNSETTLED_MS);
    const context = this.leader();
    if (context !== null) {
      const inForce = context.raft.config.members.find(({ id }) => id === replica.id);
      const committed = context.committedConfig.members.find(({ id }) => id === replica.id);
      const isMember = inForce !== undefined && inForce.incarnation !== '' && committed?.incarnation === inForce.incarnation;
      const isAt = inForce?.peerAddress === address && committed?.peerAddress === address;
      const isFound = isMember && isAt && inForce.replaced !== true && context.raft.config.joint === undefined;
      const isIdle = queue.nowMs >= Math.max(task.backAtMs, this.requestInFlightUntilMs);
      if (task.movesFirst || isFound) this.moveReplica(task);
      if (isFound && isIdle) {
        // The task is complete: the replica was readmitted, was found at its new address, or was never removed because the request was
        // rejected.
        this.task = this.next.shift() ?? null;
        this.replaced = null;
        if (this.task !== null) queue.after(POLL_INTERVAL_MS, null, Phase.io, () => this.pollTask());
        return;
      }
      if (inForce === undefined && committed === undefined) this.goOn(task);
      else if (isIdle && inForce !== undefined && inForce.peerAddress !== address) this.join(task);
    } else if (queue.nowMs - this.leaderSeenMs >= MOVE_BACK_MS) {
      this.moveBack(task);
    }
    queue.after(POLL_INTERVAL_MS, null, Phase.io, () => this.pollTask());
  }

  /** Moves the replica to its new address, keeping its data directory. */
  private moveReplica({ replica, address }: Pick<OperatorTask, 'replica' | 'address'>): void {
    if (replica.peerAddress === address) return;
    if (this.trace.enabled) this.trace.add(`r${replica.id}`, `moves to ${address}`);
    replica.peerAddress = address;
    replica.crash('stopped to change its address', false);
  }

  /** Runs the replica at its registered address again, as its warning advises. Without a leader, no address can be changed. */
  private moveBack(task: OperatorTask): void {
    const { replica } = task;
    const address = replica.status?.config.members.find(({ id }) => id === replica.id)?.peerAddress;
    if (!task.movesFirst || address === undefined || address === replica.peerAddress) return;
    task.movesFirst = false;
    this.moveReplica({ replica, address });
  }

  private goOn(task: OperatorTask): void {
    const { replica } = task;
    if (task.wipes) {
      task.wipes = false;
      if (this.trace.enabled) this.trace.add(`r${replica.id}`, 'data directory wiped after removal');
      replica.crash('crash before data loss', true);
      replica.disk.wipe();
      return;
    }
    if (this.queue.nowMs >= Math.max(task.backAtMs, this.requestInFlightUntilMs)) this.join(task, this.replaced);
  }

  private join({ replica, address }: OperatorTask, replaced: SimulatedReplica | null = null): void {
    const mark = this.requests.mark(replica.id);
    const replacing = replaced === null ? {} : { replacing: [replaced.id] };
    this.sendRequest({ joining: [{ replica: replica.id, peerAddress: address, clientAddress: mark }], ...replacing }, mark);
  }

  /** Sends a membership request to a random replica, which may be the leader or the replica that the change affects. */
  private sendRequest(of: Partial<MembershipChange>, mark: string | null): boolean {
    const { queue } = this;
    const recipient = this.random.pick(this.replicas);
    const { process } = recipient;
    const isSent = this.requests.send(recipient, changeOf(of), mark, () => {
      this.requestInFlightUntilMs = queue.nowMs;
    });
    if (!isSent) return false;
    this.changes++;
    this.requestInFlightUntilMs = Infinity;
    const watch = (): void => {
      if (this.requestInFlightUntilMs !== Infinity) return;
      if (recipient.process !== process) this.requestInFlightUntilMs = queue.nowMs + LATE_MS;
      else queue.after(POLL_INTERVAL_MS, null, Phase.io, watch);
    };
    watch();
    return true;
  }

  private propose(edit: (members: readonly Member[]) => readonly Member[]): boolean {
    const { queue } = this;
    const leads = this.leading();
    const process = leads?.process ?? null;
    if (leads === null || process === null) return false;
    this.changes++;
    queue.after(0, process, Phase.io, () => {
      const context = internalsOf(leads);
      if (context === null) return;
      const members = edit(context.raft.config.members);
      if (this.trace.enabled) {
        this.trace.add('operator', `members: ${members.map(({ id, voter }) => `${id}${voter ? '' : ' (learner)'}`).join(', ')}`);
      }
      const config = stepTowards(context.raft.config, { members });
      context.consensus.step({ type: 'proposeConfig', config });
      if (context.raft.config !== config) return;
      this.votersMin = Math.min(this.votersMin, members.filter(({ voter }) => voter).length);
    });
    return true;
  }

  private leader(): Context | null {
    const leads = this.leading();
    return leads === null ? null : internalsOf(leads);
  }

  private leading(): SimulatedReplica | null {
    let found: SimulatedReplica | null = null;
    let term = this.leaderTerm;
    for (const replica of this.replicas) {
      const { status } = replica;
      if (status === null || status.term < term) continue;
      // Discard a leader from an older term. It has been deposed, so it does not know the outcome of the membership change.
      if (status.term > term) found = null;
      if (status.role === 'leader') found = replica;
      term = status.term;
    }
    if (found === null) return null;
    this.leaderTerm = term;
    this.leaderSeenMs = this.queue.nowMs;
    return found;
  }
}

function changeOf(of: Partial<MembershipChange>): MembershipChange {
  return { version: null, joining: [], leaving: [], members: null, ...of };
}
