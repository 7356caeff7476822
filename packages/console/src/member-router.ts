import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, RelayError, type ClusterMember, type Membership } from '@grove/typescript';
import { isReplicaFailure } from '@grove/typescript/failover';
import { foreignAddressReason, isSameCluster, reachMember } from '@grove/diagnosis';
import { relayedMethods, type PreparedCall } from './cluster-call';
import type { ClusterCaller } from './cluster-caller';

/** Refresh interval for the member list. */
const membersRefreshMs = 10_000;
/** How long to wait for the advertised address after the relay has failed at once. The page waits 2 s in total. */
const graceMs = 1_000;

const listMembers = { service: 'grove.v1.MaintenanceService', method: 'ListMembers', body: {}, replica: null };

/** Delivers a call to one specific member, whether or not the member's advertised address is usable from this machine. */
export class MemberRouter {
  private members: readonly ClusterMember[] = [];
  private readMs = -Infinity;

  constructor(
    private readonly cluster: ClusterCaller,
    private readonly closing: AbortSignal,
  ) {}

  async call(replica: number, call: PreparedCall, signal: AbortSignal): Promise<unknown> {
    const address = await this.addressOf(replica, signal);
    if (this.cluster.pool.endpoints().includes(address)) return this.cluster.callAt(address, call, signal);
    if (!relayedMethods.includes(call.stub.method)) return this.callAdvertised(address, call, signal);
    return reachMember({
      relay: () => this.cluster.relay(replica, call, signal),
      dial: () => this.callAdvertised(address, call, signal),
      afterRelayFailure,
      sleep: (ms) => sleep(ms, null, { ref: false }),
    });
  }

  /** The advertised address may lead to another cluster from here, so it gets no credentials until it has shown that it does not. */
  private async callAdvertised(address: string, call: PreparedCall, signal: AbortSignal): Promise<unknown> {
    const anonymous = { ...(await this.cluster.prepare(listMembers)), request: { fields: {}, call: { allowReadOnly: true } } };
    const listed = (await this.cluster.callAt(address, anonymous, signal).catch((error: unknown) => {
      if (error instanceof GroveError && error.code === ErrorCode.CONNECTIONLOSS) throw error;
    })) as Membership | undefined;
    if (isSameCluster(this.members, listed?.members ?? [])) return this.cluster.callAt(address, call, signal);
    throw new RelayError(ErrorCode.UNIMPLEMENTED, '', foreignAddressReason(address));
  }

  private async addressOf(replica: number, signal: AbortSignal): Promise<string> {
    if (this.members.every((member) => member.replica !== replica)) {
      await this.readMembers(signal);
    } else if (performance.now() - this.readMs > membersRefreshMs) {
      // Refresh the members in the background. If this call waited for the refresh, a hung replica could delay it even though the call's
      // own target replica is healthy.
      this.readMs = performance.now();
      void this.readMembers(this.closing).catch(() => undefined);
    }
    const member = this.members.find((each) => each.replica === replica);
    if (member === undefined) throw new GroveError(ErrorCode.CONNECTIONLOSS, '', `the cluster has no replica ${replica}`);
    return member.clientAddress;
  }

  private async readMembers(signal: AbortSignal): Promise<void> {
    this.members = ((await this.cluster.callAny(await this.cluster.prepare(listMembers), signal)) as Membership).members;
    this.readMs = performance.now();
  }
}

/**
 * Prefers the relay's account of a failure, because a failure of the advertised address may be local to this machine. Does not wait for an
 * address that hangs, or the page would report a stopped member as hung.
 */
async function afterRelayFailure(error: unknown, direct: Promise<unknown>): Promise<unknown> {
  if (isReplicaFailure(error) && !(error instanceof RelayError)) return direct;
  const waitMs = error instanceof RelayError && error.code === ErrorCode.OPERATIONTIMEOUT ? 0 : graceMs;
  const response = await Promise.race([direct.catch(() => null), sleep(waitMs, null, { ref: false })]);
  if (response === null) throw error;
  return response;
}
