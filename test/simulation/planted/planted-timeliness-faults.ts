import { PingTracker } from '@grove/client/dist/session/ping-tracker';

/** This file patches in deliberate bugs that strand the clients of a slow replica or link (P13 and P14). */

/** Deliberate bug: a client pings only after the previous pong, and has no way around the events that delay that pong. */
export function waitForPongs(): void {
  const { nextPingAtMs } = PingTracker.prototype;
  PingTracker.prototype.checkCongestion = () => {};
  PingTracker.prototype.nextPingAtMs = function (limits, isInUse): number {
    return this.isWaiting ? Infinity : nextPingAtMs.call(this, limits, isInUse);
  };
}
