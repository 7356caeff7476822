import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterMember, RelayFailure } from '@grove/wire';
import { jsonOf, jsonResponse, type ClusterCall, type ProxiedResponse } from './cluster-call';

/** Refresh interval for the member list. */
const membersRefreshMs = 10_000;
/** If a relayed call takes longer than this, the member's advertised address is tried as well. */
const typicalResponseMs = 300;

/** The field of RelayRequest and RelayResponse for each RPC that the page may address to a member. */
const relayFields: ReadonlyMap<string, string> = new Map([
  ['grove.v1.MaintenanceService/Status', 'status'],
  ['grove.v1.DiagnosticsService/Examine', 'examine'],
  ['grove.v1.DiagnosticsService/ListSessions', 'listSessions'],
  ['grove.v1.DiagnosticsService/ListTraffic', 'listTraffic'],
]);

const listMembers: ClusterCall = { service: 'grove.v1.MaintenanceService', method: 'ListMembers', body: {}, replica: null };

export interface MemberRouterDeps {
  /** The configured endpoints. */
  readonly endpoints: readonly string[];
  /** Calls any configured endpoint, with failover. */
  callAny(call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse>;
  callAt(endpoint: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse>;
  /** Like `callAt`, without credentials. */
  callAnonymously(endpoint: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse>;
  /** Sends `call`, in the given field of a RelayRequest, to a configured endpoint. */
  relay(field: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse>;
}

/** Delivers a call to one specific member, whether or not the member's advertised address is usable from this machine. */
export class MemberRouter {
  private members: readonly ClusterMember[] = [];
  private readMs = -Infinity;

  constructor(private readonly deps: MemberRouterDeps) {}

  async call(replica: number, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse> {
    const address = await this.addressOf(replica, signal);
    if (this.deps.endpoints.includes(address)) return this.deps.callAt(address, call, signal);
    const field = relayFields.get(`${call.service}/${call.method}`);
    if (field === undefined) return this.callAdvertised(address, call, signal);
    const relayed = this.callRelayed(field, call, signal);
    const early = await Promise.race([relayed, sleep(typicalResponseMs, null, { ref: false })]);
    if (early?.status === 200) return early;
    const direct = this.callAdvertised(address, call, signal);
    const first = await Promise.race([relayed, direct.catch(() => relayed)]);
    if (first?.status === 200) return first;
    const verdict = await relayed;
    if (verdict === null) return direct;
    if (verdict.status === 200) return verdict;
    // Prefer the relay's account of a failure, because a failure of the advertised address may be local to this machine. Do not wait for an
    // address that hangs, or the page would report a stopped member as hung.
    const second = await Promise.race([direct.catch(() => null), sleep(graceMs(verdict), null, { ref: false })]);
    return second?.status === 200 ? second : verdict;
  }

  /** Returns the member's response or the reason for its absence. Returns null if the endpoint could not relay the call. */
  private async callRelayed(field: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse | null> {
    const response = await this.deps.relay(field, call, signal).catch(() => null);
    if (response?.status === 401 || response?.status === 403) return response;
    if (response?.status !== 200) return null;
    const { failure, [field]: answer } = jsonOf(response);
    if (failure === undefined) return answer === undefined ? null : jsonResponse(response.endpoint, 200, answer);
    const { kind, reason } = failure as RelayFailure;
    if (kind === 'unreachable') return jsonResponse(response.endpoint, 503, { code: 'unavailable', message: `CONNECTIONLOSS: ${reason}` });
    if (kind === 'timeout')
      return jsonResponse(response.endpoint, 504, { code: 'deadline_exceeded', message: `OPERATIONTIMEOUT: ${reason}` });
    return notRelayed(response.endpoint, reason);
  }

  /** The advertised address may lead to another cluster from here, so it gets no credentials until it has shown that it does not. */
  private async callAdvertised(address: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse> {
    const listed = await this.deps.callAnonymously(address, { ...listMembers, body: { call: { allowReadOnly: true } } }, signal);
    if (listed.status === 503) return listed;
    // Data directory IDs are random, so a shared one identifies the cluster.
    const isOwn = membersOf(listed).some(
      ({ incarnation }) => incarnation !== '' && this.members.some((own) => own.incarnation === incarnation),
    );
    return isOwn
      ? this.deps.callAt(address, call, signal)
      : notRelayed(address, `${address} leads to a different replica or cluster from here`);
  }

  private async addressOf(replica: number, signal: AbortSignal): Promise<string> {
    if (this.members.every((member) => member.replica !== replica)) {
      await this.readMembers(signal);
    } else if (performance.now() - this.readMs > membersRefreshMs) {
      // Refresh the members in the background. If this call waited for the refresh, a hung replica could delay it even though the call's
      // own target replica is healthy.
      this.readMs = performance.now();
      void this.readMembers(new AbortController().signal).catch(() => undefined);
    }
    const member = this.members.find((each) => each.replica === replica);
    if (member === undefined) throw new Error(`the cluster has no replica ${replica}`);
    return member.clientAddress;
  }

  private async readMembers(signal: AbortSignal): Promise<void> {
    const response = await this.deps.callAny(listMembers, signal);
    if (response.status !== 200) throw new Error('could not list the cluster members');
    this.members = membersOf(response);
    this.readMs = performance.now();
  }
}

/** Returns how long to wait for the advertised address after the relay has failed. The page waits 2 s in total. */
function graceMs({ status }: ProxiedResponse): number {
  return status === 504 ? 0 : 1_000;
}

function membersOf(response: ProxiedResponse): readonly ClusterMember[] {
  const { members } = jsonOf(response);
  return Array.isArray(members) ? (members as readonly ClusterMember[]) : [];
}

function notRelayed(endpoint: string, reason: string): ProxiedResponse {
  return jsonResponse(endpoint, 502, { code: 'unavailable', message: `NOTRELAYED: ${reason}` });
}
