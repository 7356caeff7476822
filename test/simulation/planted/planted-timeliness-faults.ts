import { PingTracker } from '@grove/typescript/internal/session/ping-tracker';
import { HostedSessions } from '@grove/engine/internal/connections/hosted-sessions';
import type { Context } from '@grove/engine/internal/context';
import { Lease } from '@grove/engine/internal/reads/lease';
import { ClientEviction } from '@grove/engine/internal/replica/client-eviction';
import { raftModuleExporting } from './planted-membership-faults';

/** This file patches in deliberate bugs that strand the clients of a slow replica or link (P13 and P14). */

const contextOf = (component: object): Context => (component as { context: Context }).context;

/** Deliberate bug: a replica applies only the blocks that are on its own disk. */
export function applyAfterSync(): void {
  const { prototype } = raftModuleExporting('core', 'Core').Core as { prototype: object };
  Object.defineProperty(prototype, 'isFarAheadOfDisk', { value: true });
}

/** Deliberate bug: a confirmation renews the lease although its commit index is not applied. */
export function renewWithoutApplying(): void {
  const { onConfirmed } = Lease.prototype;
  Lease.prototype.onConfirmed = function (sentAtMs): void {
    onConfirmed.call(this, sentAtMs, 0);
  };
}

/** Deliberate bug: the lease dates from the arrival of a confirmation, which hides a steady delay. */
export function dateLeaseOnArrival(): void {
  const { onConfirmed } = Lease.prototype;
  Lease.prototype.onConfirmed = function (_sentAtMs, index): void {
    onConfirmed.call(this, contextOf(this).nowMs(), index);
  };
}

/** Deliberate bug: ZooKeeper's clients are sent away as soon as native ones. */
export function evictZooKeeperClients(): void {
  const { endHosted } = HostedSessions.prototype;
  HostedSessions.prototype.endHosted = function (message): void {
    endHosted.call(this, message, false);
  };
}

/** Deliberate bug: neither a follower that cannot reach the leader nor its clients notice that. */
export function keepCutOffReplicas(): void {
  const { check } = ClientEviction.prototype;
  ClientEviction.prototype.check = function (nowMs): void {
    if (!contextOf(this).lease.isCutOff(nowMs)) check.call(this, nowMs);
  };
  const { isCutOff } = PingTracker.prototype;
  PingTracker.prototype.isCutOff = function (...args): boolean {
    isCutOff.apply(this, args);
    this.isUnconfirmed = false;
    return false;
  };
}

/** Deliberate bug: a client pings only after the previous pong, and has no way around the events that delay that pong. */
export function waitForPongs(): void {
  const { nextPingAtMs } = PingTracker.prototype;
  PingTracker.prototype.checkCongestion = () => {};
  PingTracker.prototype.nextPingAtMs = function (limits, isInUse): number {
    return this.isWaiting ? Infinity : nextPingAtMs.call(this, limits, isInUse);
  };
}
