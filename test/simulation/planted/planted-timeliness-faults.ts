import { PingTracker } from '@grove/client/dist/session/ping-tracker';
import { ProgressExchange } from '@grove/engine/dist/consensus/progress-exchange';
import { ClientEviction } from '@grove/engine/dist/replica/client-eviction';
import { ReplicaLag } from '@grove/engine/dist/reads/replica-lag';

/** This file patches in deliberate bugs that strand the clients of a slow replica or link (P13 and P14). */

/** The private members of `ClientEviction` that the lag check uses. */
interface LagCheck {
  readonly context: { readonly raft: { readonly diskWaitingMs: number } };
  measureLag(nowMs: number): void;
}

const HUNG_DISK_MS = 10_000;

/** Deliberate bug: a replica that waits for its disk keeps serving its clients, until one write has taken 10 s. */
export function tolerateBadDisks(): void {
  const eviction = ClientEviction.prototype as unknown as LagCheck;
  const { measureLag } = eviction;
  const { evaluate } = ReplicaLag.prototype;
  let isTolerated = false;
  eviction.measureLag = function (nowMs): void {
    const { diskWaitingMs } = this.context.raft;
    isTolerated = diskWaitingMs > 0 && diskWaitingMs < HUNG_DISK_MS;
    measureLag.call(this, nowMs);
  };
  ReplicaLag.prototype.evaluate = function (...args): void {
    evaluate.apply(this, args);
    if (isTolerated) this.isStale = this.isBehind = false;
  };
}

/** Deliberate bug: heartbeats carry only the commit index that the follower has reached, so it cannot tell that it lags. */
export function capCommitIndex(): void {
  const { forHeartbeat } = ProgressExchange.prototype;
  ProgressExchange.prototype.forHeartbeat = function (...args) {
    return { ...forHeartbeat.apply(this, args), commitIndex: 0 };
  };
}

/** Deliberate bug: neither a follower that cannot reach the leader nor its clients notice that. */
export function keepCutOffReplicas(): void {
  const { evaluate } = ReplicaLag.prototype;
  ReplicaLag.prototype.evaluate = function (...args): void {
    evaluate.apply(this, args);
    this.isCutOff = false;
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
