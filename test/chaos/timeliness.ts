import { connect } from '@grove/typescript';
import { Bandwidth } from '../cluster/bandwidth';
import { FaultProxy } from '../cluster/fault-proxy';
import { LockHolder } from '../cluster/lock-holder';
import { StallProbe } from '../cluster/stall-probe';
import { OVERLAP_MS, TIMELINESS_MS, timelinessViolations } from '../cluster/stalls';
import { DEFAULT_SETTINGS, type Settings } from './settings';

/** The parent of the znodes that this check uses. They are not part of the recorded history. */
export const TIMELINESS_ROOT = '/timeliness';

/** P10: with default settings, writes succeed again within this time after the leader fails. */
const RECOVERY_MS = 1_000;
const SESSION_TIMEOUT_MS = 10_000;
const SESSION_TIMEOUT_MS_MAX = 40_000;
const SLOW_LINK_KILOBITS = 1_000;
/** These events need 8 s on the slow link, which is longer than a lock is valid by default. */
const EVENTS = 10;
const EVENT_BYTES = 100_000;

/** P10 for a round's settings. A failed leader is detected by the election timeout, or by the limit on a stalled disk write. */
export function recoveryBoundMs({ electionMsMax, persistStallMs }: Settings): number {
  const slowdown = Math.max(1, electionMsMax / DEFAULT_SETTINGS.electionMsMax, persistStallMs / DEFAULT_SETTINGS.persistStallMs);
  return Math.round(RECOVERY_MS * slowdown);
}

/** P13 for a round's settings. It includes one recovery, so it grows by as much as P10 does. */
export function timelinessBoundMs(settings: Settings): number {
  return TIMELINESS_MS + recoveryBoundMs(settings) - RECOVERY_MS;
}

export interface TimelinessOptions {
  /** Unique within a round. */
  readonly episode: number;
  /** All endpoints, starting with a replica that the episode will impair. */
  readonly endpoints: readonly string[];
  readonly healthyEndpoints: readonly string[];
  readonly settings: Settings;
  /** How many faults of replicas the episode tries to inject. */
  readonly plannedFaults: number;
  /** If true, one more lock holder receives large events over a slow link. Only P14 applies to it. */
  readonly hasSlowClient: boolean;
}

export interface TimelinessCheck {
  /** For how long the faults must stay active, so that a violation can show. */
  readonly observeMs: number;
  /** Closes the clients, and returns the violations of P13 and P14. `faults` is the number of faults of replicas that were injected. */
  finish(faults: number): Promise<string[]>;
}

/** Starts real clients at a replica that is about to be impaired. They can reach every replica throughout the episode. */
export async function startTimelinessCheck(options: TimelinessOptions): Promise<TimelinessCheck> {
  const { episode, endpoints, healthyEndpoints, settings, plannedFaults, hasSlowClient } = options;
  const root = `${TIMELINESS_ROOT}/${episode}`;
  const boundMs = timelinessBoundMs(settings);
  const overlapMs = (faults: number): number => (faults > 1 || endpoints.length - healthyEndpoints.length > 1 ? OVERLAP_MS : 0);
  // An operator who slows down failover must lengthen the sessions in proportion.
  const sessionTimeoutMs = Math.min(SESSION_TIMEOUT_MS_MAX, Math.round((SESSION_TIMEOUT_MS * boundMs) / TIMELINESS_MS));
  const probe = await StallProbe.start({ root, endpoints, healthyEndpoints, sessionTimeoutMs });
  const finishSlowClient = hasSlowClient ? await startSlowClient(root, options, sessionTimeoutMs) : null;
  return {
    observeMs: 1_000 + Math.max(boundMs + overlapMs(plannedFaults), hasSlowClient ? (EVENTS * EVENT_BYTES * 8) / SLOW_LINK_KILOBITS : 0),
    async finish(faults) {
      const violations = timelinessViolations(probe.result(), boundMs, overlapMs(faults));
      const [lockLoss = null] = await Promise.all([finishSlowClient?.(), probe.close()]);
      return lockLoss === null ? violations : [...violations, `P14: a client on a slow link lost its lock: ${lockLoss}`];
    },
  };
}

/** Returns a function that closes the client, and returns the reason why it lost its lock, or null. */
async function startSlowClient(root: string, options: TimelinessOptions, sessionTimeoutMs: number): Promise<() => Promise<string | null>> {
  const toClient = new Bandwidth();
  const proxies = await Promise.all(options.endpoints.map((endpoint) => FaultProxy.start(endpoint, { toClient, smallBuffers: true })));
  const endpoints = proxies.map(({ endpoint }) => endpoint);
  const holder = await LockHolder.start(`${root}/slow-client`, endpoints, sessionTimeoutMs);
  await holder.client.addWatch(`${root}/large`, () => undefined, { withData: true });
  toClient.limit(SLOW_LINK_KILOBITS);
  const writer = await connect({ endpoints: options.healthyEndpoints });
  await Promise.all(Array.from({ length: EVENTS }, () => writer.put(`${root}/large`, Buffer.alloc(EVENT_BYTES))));
  await writer.close();
  return async () => {
    const { lockLoss } = holder;
    toClient.limit(Infinity);
    await holder.close();
    await Promise.all(proxies.map((proxy) => proxy.close()));
    return lockLoss;
  };
}
