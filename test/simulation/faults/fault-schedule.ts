import type { JournalMark } from '@grove/storage';
import type { ClusterStatus } from '../cluster-status';
import { Phase } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { FAULTS, type Fault, type FaultMix } from '../plan';
import type { ClonedReplicas } from './cloned-replicas';
import { drawDurationMs, type FaultContext } from './fault-context';
import type { MembershipChanges } from './membership-changes';
import { NetworkFaults } from './network-faults';
import { Stalls } from './stalls';
import type { Strays } from './strays';

/** The lower bound of a key range that covers the entire log store, so that the value of any key can be corrupted. */
const ANY_KEY = '';
const PAST_ANY_KEY = '\uffff';

export interface FaultScheduleDeps {
  readonly cluster: ClusterStatus;
  readonly membership: MembershipChanges;
  readonly strays: Strays;
  readonly copies: ClonedReplicas;
  /** Returns the durable record of how much of a replica's journal (write-ahead log) has been merged into its log store. */
  journalMark(replica: number): JournalMark | null;
}

/** A period during which faults are injected. */
interface FaultPeriod extends FaultMix {
  /** The replicas that faults may hit. */
  readonly targets: readonly SimulatedReplica[];
}

/**
 * Injects faults at random times until it is stopped, and then heals them. Faults overlap freely, with one exception: after a data directory
 * is wiped or corrupted, or the voters change, neither happens again until all replicas have been intact voters.
 */
export class FaultSchedule {
  readonly counts = Object.fromEntries(FAULTS.map((fault) => [fault, 0])) as Record<Fault, number>;
  /** The replica whose data directory was wiped or corrupted and that has not yet recovered. */
  recovering: number | null = null;
  /** When each fault was injected, oldest first. */
  readonly injectedAtMs: number[] = [];
  private readonly stalls: Stalls;
  private readonly network: NetworkFaults;
  private readonly restartImmediately = new Set<SimulatedReplica>();
  private period: FaultPeriod | null = null;
  /** Whether every replica is a voter whose data directory is intact. Such a replica may still be down, partitioned or far behind. */
  private areAllIntact = false;

  constructor(
    private readonly context: FaultContext,
    private readonly deps: FaultScheduleDeps,
  ) {
    this.network = new NetworkFaults(context);
    this.stalls = new Stalls(context, () => this.injectedAtMs.push(context.queue.nowMs));
  }

  /** Number of faults that corrupted stored data or returned wrong data from a read. */
  get damages(): number {
    const { corruptLog, corruptSnapshot, corruptTailMarker, corruptJournal, loseJournal, tornBlock, misdirectedRead } = this.counts;
    return corruptLog + corruptSnapshot + corruptTailMarker + corruptJournal + loseJournal + tornBlock + misdirectedRead;
  }

  /** Injects faults into `targets` after `firstAfterMs`. The caller must call `stop` by `endMs`. */
  start(mix: FaultMix, targets: readonly SimulatedReplica[], firstAfterMs: number, endMs: number): void {
    const { queue, random } = this.context;
    const period = { ...mix, targets };
    this.period = period;
    this.network.endMs = endMs;
    this.stalls.endMs = endMs;
    const strikeAfter = (delayMs: number): void => {
      queue.after(delayMs + random.exponential(period.faultEveryMs), null, Phase.io, () => {
        if (this.period !== period) return;
        this.strike(period, this.drawTarget(period));
        strikeAfter(0);
      });
    };
    strikeAfter(firstAfterMs);
  }

  /** Stops injecting faults, heals partitions and restarts stopped replicas. Returns the time at which pauses and delays end. */
  stop(): number {
    this.period = null;
    this.network.healAll();
    this.stalls.endMs = this.context.queue.nowMs;
    for (const replica of this.context.replicas) {
      replica.disk.hangsUntilMs = 0;
      replica.disk.fullUntilMs = 0;
      replica.disk.slowUntilMs = 0;
      replica.disk.failNextWrite = false;
      if (replica.process === null) replica.start();
      else replica.process.endsAfterEffects = null;
    }
    const endsMs = this.context.replicas.flatMap(({ process, disk }) => [process?.pausedUntilMs ?? 0, disk.delayedUntilMs]);
    return Math.max(this.network.lastEndMs, ...endsMs);
  }

  /** Called after a replica has voted. A crash at this point tests whether the vote is durable. */
  onVoted(replica: SimulatedReplica): void {
    const { random, plan } = this.context;
    const { process } = replica;
    if (!this.isTarget(replica) || process === null || !random.chance(plan.crashAfterVoteChance)) return;
    process.endsAfterEffects = random.below(4);
    this.restartImmediately.add(replica);
  }

  /** Called after a replica's process has exited for any reason. Schedules a restart. */
  onEnded(replica: SimulatedReplica): void {
    const { random, plan, queue } = this.context;
    const downMs =
      this.restartImmediately.delete(replica) || !this.isTarget(replica)
        ? random.between(5, 50)
        : random.chance(0.5)
          ? random.between(20, 300)
          : drawDurationMs(this.context, 100, plan.downMsMax);
    queue.after(downMs, null, Phase.io, () => replica.start());
  }

  private isTarget(replica: SimulatedReplica): boolean {
    return this.period?.targets.includes(replica) === true;
  }

  /** Injects a fault, and sometimes follows it at once with more, usually at the same replica. */
  private strike(period: FaultPeriod, replica: SimulatedReplica): void {
    const { random, queue, plan } = this.context;
    this.noteRecovery();
    const fault = this.drawFault(period);
    if (fault !== null && this.carryOut(fault, replica, period)) {
      this.counts[fault]++;
      this.injectedAtMs.push(queue.nowMs);
    }
    if (!random.chance(plan.overlapChance)) return;
    queue.after(random.exponential(50), null, Phase.io, () => {
      if (this.period === period) this.strike(period, random.chance(0.7) ? replica : this.drawTarget(period));
    });
  }

  /** Favours the leader, because most bugs involve it. */
  private drawTarget({ targets }: FaultPeriod, leaderChance = 0.35): SimulatedReplica {
    const { random } = this.context;
    const leader = random.chance(leaderChance) ? this.deps.cluster.leader() : null;
    return leader !== null && targets.includes(leader) ? leader : random.pick(targets);
  }

  private drawFault({ weights }: FaultPeriod): Fault | null {
    let at = this.context.random.next() * FAULTS.reduce((sum, fault) => sum + weights[fault], 0);
    return FAULTS.find((fault) => (at -= weights[fault]) < 0) ?? null;
  }

  /** Returns false if the fault cannot be injected now. */
  private carryOut(fault: Fault, replica: SimulatedReplica, period: FaultPeriod): boolean {
    const { context, network, stalls } = this;
    const { random, replicas, users } = context;
    const { membership, cluster } = this.deps;
    const { disk, process } = replica;
    switch (fault) {
      case 'crash':
        return crash(replica, random.chance(0.5));
      case 'crashInTick':
        if (process === null) return false;
        process.endsAfterEffects = random.below(40);
        this.note(replica, `will crash after ${process.endsAfterEffects} more effects`);
        break;
      case 'crashLeader':
        return crash(cluster.leader(), random.chance(0.5));
      case 'crashAll':
        for (const each of replicas) crash(each, true);
        break;
      case 'restartGracefully':
        if (process === null || process.engine === null) return false;
        this.note(replica, 'graceful shutdown requested');
        replica.stopGracefully(() => {});
        break;
      case 'transferLeadership':
        return this.transferLeadership(replica);
      case 'pauseShort':
        stalls.once(replica, random.chance(0.5) ? 200 : random.between(20, 280));
        break;
      case 'pauseLong':
        stalls.once(replica, drawDurationMs(context, 500, 3_000));
        break;
      case 'pauseRepeatedly':
        stalls.repeatedly(replica, drawDurationMs(context, 2_000, 10_000));
        break;
      case 'isolate':
        if (random.chance(0.5)) this.overload(this.drawTarget(period, 0.8));
        else network.partition([...new Set(replicas.length >= 5 ? [replica, random.pick(period.targets)] : [replica])]);
        break;
      case 'blockOneWay':
      case 'bridge':
      case 'resetConnection':
      case 'blackHole':
      case 'holdMessages':
        network[fault](replica);
        break;
      case 'diskHang':
        disk.hangsUntilMs = this.impairDisk(replica, 'hangs', 100, random.chance(0.3) ? 6_000 : 1_500);
        break;
      case 'diskFull':
        disk.fullUntilMs = this.impairDisk(replica, 'is full', 200, 4_000);
        break;
      case 'diskSlow':
        disk.slowUntilMs = this.impairDisk(replica, 'is slow', 500, 5_000);
        break;
      case 'diskError':
        if (process === null) return false;
        this.note(replica, 'next disk write will fail');
        disk.failNextWrite = true;
        break;
      case 'corruptLog':
        return this.loseVolume(replica, () => disk.log.corrupt(ANY_KEY, PAST_ANY_KEY));
      case 'corruptSnapshot':
        return this.loseVolume(replica, () => disk.snapshots.corrupt(ANY_KEY, PAST_ANY_KEY));
      case 'corruptTailMarker':
        return this.loseVolume(replica, () => disk.tailMarker.corrupt(ANY_KEY, PAST_ANY_KEY));
      case 'corruptJournal':
        return disk.journal !== null && this.loseVolume(replica, () => disk.journal?.corrupt(this.deps.journalMark(replica.id)) === true);
      case 'loseJournal':
        return disk.journal !== null && this.loseVolume(replica, () => disk.journal?.lose() === true);
      case 'tornBlock':
        return this.loseVolume(replica, () => disk.log.tear());
      case 'misdirectedRead':
        return this.loseVolume(replica, () => (disk.misdirectNextRead = true));
      case 'wipe':
        return this.loseVolume(replica, () => {
          disk.wipe();
          return true;
        });
      case 'clientCut':
        random.pick(users.clients).cutConnection();
        break;
      case 'clientSilent':
        random.pick(users.clients).pause(random.between(1_000, 9_000));
        break;
      case 'clientBlackHole': {
        const variant = random.below(3);
        random.pick(users.clients).blackHole(variant !== 0, variant !== 1, random.between(500, 8_000));
        break;
      }
      case 'clientLeaves':
        random.pick(users.clients).leave();
        break;
      case 'clientCloses':
        this.closeSession(replica);
        break;
      case 'memberDemoted':
        return this.changeVoters(() => membership.demote(replica));
      case 'memberRemoved':
        return this.changeVoters(() => membership.remove(replica, random.between(300, 6_000), random.chance(0.4)));
      case 'memberAdded':
        return this.changeVoters(() => membership.grow());
      case 'memberMoved':
        return this.changeVoters(() => membership.move(replica));
      case 'membersSwapped':
        return this.changeVoters(() => membership.swap(replica));
      case 'strayStarted':
        return this.deps.strays.start(replica);
      case 'folderCopied':
        return this.deps.copies.start(replica);
    }
    return true;
  }

  /** An overloaded machine keeps stalling and loses its connections at the same time, for longer than most session timeouts. */
  private overload(replica: SimulatedReplica): void {
    this.stalls.repeatedly(replica, this.network.partition([replica], 3_000));
  }

  /** Asks the leader to hand over to `successor`, as an operator would. */
  transferLeadership(successor: SimulatedReplica): boolean {
    const leader = this.deps.cluster.leader();
    if (leader === null) return false;
    const { process } = leader;
    const to = successor === leader ? null : successor.id;
    this.note(leader, `is asked to transfer leadership to ${to ?? 'any voter'}`);
    this.context.queue.after(0, process, Phase.io, () => process?.engine?.transferLeadership(to, () => {}));
    return true;
  }

  /** Returns the time at which the impairment ends. */
  private impairDisk(replica: SimulatedReplica, description: string, minMs: number, maxMs: number): number {
    const durationMs = drawDurationMs(this.context, minMs, maxMs);
    const untilMs = this.context.queue.nowMs + durationMs;
    this.note(replica, `disk ${description} for ${durationMs.toFixed(0)} ms`);
    this.context.disturbed([replica.id], untilMs);
    return untilMs;
  }

  private closeSession(replica: SimulatedReplica): void {
    const { random, users, replicas } = this.context;
    const client = random.pick(users.clients);
    if (random.chance(0.4)) {
      client.closeSession(random.chance(0.7));
      return;
    }
    client.closeElsewhere(replica);
    if (random.chance(0.5)) client.closeElsewhere(random.pick(replicas));
    if (random.chance(0.3)) client.closeSession(true);
  }

  private loseVolume(replica: SimulatedReplica, damage: () => boolean): boolean {
    if (!this.areAllIntact) return false;
    this.areAllIntact = false;
    this.recovering = replica.id;
    replica.crash('crash before data loss', true);
    const isDamaged = damage();
    this.note(replica, isDamaged ? 'data directory wiped or corrupted' : 'data directory had nothing to corrupt');
    return isDamaged;
  }

  private changeVoters(change: () => boolean): boolean {
    if (!this.areAllIntact || !change()) return false;
    this.areAllIntact = false;
    return true;
  }

  private noteRecovery(): void {
    const { cluster, membership } = this.deps;
    if (this.recovering !== null && cluster.isIntact(this.recovering)) this.recovering = null;
    this.areAllIntact ||= !membership.isBusy && this.context.replicas.every(({ id }) => cluster.isIntact(id));
  }

  private note(replica: SimulatedReplica, message: string): void {
    const { trace } = this.context;
    if (trace.enabled) trace.add(`r${replica.id}`, message);
  }
}

function crash(replica: SimulatedReplica | null, powerLoss: boolean): boolean {
  if (replica === null || replica.process === null) return false;
  replica.crash(powerLoss ? 'power loss' : 'crash', powerLoss);
  return true;
}
