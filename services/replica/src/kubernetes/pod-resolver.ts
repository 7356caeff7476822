import { isIP } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { PeerResolver } from '../configuration/configuration';
import { podHost, PODS_MAX, type StatefulSet } from '../configuration/stateful-set';
import { fieldsOf, requestObject, isDenied, isNotFound, readNamespace, type ApiResult } from './api-request';

/** How long a dial waits for the API. It leaves most of Identify's timeout for DNS and the connection. */
const WAIT_MS = 250;
const TIMEOUT_MS = 2_000;
/** Minimum time from the end of a request for a pod to the next request for that pod, by the outcome of the first. */
const GAP_MS = { answered: 200, failed: 2_000, denied: 30_000 } as const;
/** While the API is slow, its previous answer is preferred to DNS for this long. */
const RECENT_MS = 5_000;

interface PodState {
  /** The pod's IP addresses according to the last request, or null if that request failed. */
  addresses: readonly string[] | null;
  endedMs: number;
  nextRequestMs: number;
  request: { readonly startedMs: number; readonly ended: Promise<void> } | null;
}

/**
 * Resolves the names of the StatefulSet's pods through the Kubernetes API, because cluster DNS caches a restarted pod's old IP address, or
 * its absence, typically for 30 s. Requests are made only for dials, and concurrent dials share a request. Failures are not logged, because
 * DNS still works and the permission to read pods is optional.
 */
export class PodResolver implements PeerResolver {
  private readonly pods = new Map<string, PodState>();
  private readonly namespace: string | null;

  constructor(
    private readonly statefulSet: StatefulSet,
    private readonly nowMs: () => number,
  ) {
    this.namespace = readNamespace(statefulSet);
  }

  async resolve(host: string, onOutdated: () => void): Promise<readonly string[] | null> {
    const name = this.podOf(host);
    if (name === null) return null;
    const pod = this.pods.getOrInsert(name, { addresses: null, endedMs: -Infinity, nextRequestMs: -Infinity, request: null });
    if (this.nowMs() < pod.nextRequestMs) return pod.addresses;
    pod.request ??= { startedMs: this.nowMs(), ended: this.refresh(name, pod) };
    const { startedMs, ended } = pod.request;
    const waitMs = Math.max(0, startedMs + WAIT_MS - this.nowMs());
    if (await Promise.race([ended.then(() => true), pause(waitMs, false, { ref: false })])) return pod.addresses;
    const guess = this.nowMs() - pod.endedMs < RECENT_MS && pod.addresses?.length !== 0 ? pod.addresses : null;
    void ended.then(() => {
      if (pod.addresses !== null && pod.addresses.join() !== guess?.join()) onOutdated();
    });
    return guess;
  }

  /** Returns the name of the pod that `host` refers to, or null for any other host, including a pod in another namespace. */
  private podOf(host: string): string | null {
    const { statefulSet, namespace } = this;
    if (namespace === null) return null;
    for (let ordinal = 0; ordinal < PODS_MAX; ordinal++) {
      const short = podHost(statefulSet, ordinal);
      const qualified = `${short}.${namespace}.svc`;
      if ([short, qualified, `${qualified}.cluster.local`].includes(host)) return `${statefulSet.name}-${ordinal}`;
    }
    return null;
  }

  private async refresh(name: string, pod: PodState): Promise<void> {
    const result = await requestObject(this.statefulSet, 'pods', name, TIMEOUT_MS);
    pod.addresses = addressesOf(name, result);
    const failure = result.type === 'response' && isDenied(result.code) ? 'denied' : 'failed';
    pod.endedMs = this.nowMs();
    pod.nextRequestMs = pod.endedMs + GAP_MS[pod.addresses === null ? failure : 'answered'];
    pod.request = null;
  }
}

/** Returns a pod's IP addresses, which are none if the pod does not exist or has not started. Returns null if they are unknown. */
function addressesOf(name: string, result: ApiResult): readonly string[] | null {
  if (result.type === 'failure') return null;
  const { code, body } = result;
  if (isNotFound(code, body)) return [];
  if (code !== 200 || body['kind'] !== 'Pod' || fieldsOf(body['metadata'])['name'] !== name) return null;
  const { podIP, podIPs, phase } = fieldsOf(body['status']);
  // A pod that has terminated keeps its IP address in its status, although the address may have been reassigned.
  if (phase === 'Succeeded' || phase === 'Failed') return [];
  const listed = Array.isArray(podIPs) ? podIPs.map((entry) => fieldsOf(entry)['ip']) : [];
  return [...new Set([podIP, ...listed])].filter((address): address is string => typeof address === 'string' && isIP(address) !== 0);
}
