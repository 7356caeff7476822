import type { StatefulSet } from '../configuration/stateful-set';
import { fieldsOf, requestObject, isDenied, isNotFound, type Fields } from './api-request';

/** The result of reading the StatefulSet from the Kubernetes API. */
export type ReplicaCount =
  | { readonly type: 'wanted'; readonly replicas: number }
  /** The StatefulSet was deleted or is being deleted. */
  | { readonly type: 'deleted' }
  /** The replica count could not be determined reliably. `problem` gives the cause and the remedy. */
  | { readonly type: 'unknown'; readonly problem: string; readonly isDenied?: true };

const TIMEOUT_MS = 5_000;

/** Reads the StatefulSet's desired replica count from the API server. */
export class ReplicaCounter {
  /**
   * The newest generation of the StatefulSet seen so far. A response with an older generation comes from a lagging API server and is
   * ignored.
   */
  private newest: { readonly uid: string; readonly generation: number } | null = null;

  constructor(
    private readonly statefulSet: StatefulSet,
    private readonly timeoutMs = TIMEOUT_MS,
  ) {}

  /** Fetches the replica count. Never rejects. */
  async fetch(): Promise<ReplicaCount> {
    const result = await requestObject(this.statefulSet, 'statefulsets', this.statefulSet.name, this.timeoutMs);
    return result.type === 'failure' ? unknown(result.problem) : this.parseResponse(result.code, result.body, result.namespace);
  }

  private parseResponse(code: number, responseBody: Fields, namespace: string): ReplicaCount {
    const { name } = this.statefulSet;
    const { kind, message } = responseBody;
    if (isDenied(code)) {
      const problem = `the pod is not permitted to read its StatefulSet (HTTP status ${code}); apply deploy/kubernetes/access.yaml`;
      return { type: 'unknown', problem, isDenied: true };
    }
    if (isNotFound(code, responseBody)) return { type: 'deleted' };
    if (code !== 200)
      return unknown(`the Kubernetes API returned HTTP status ${code}${typeof message === 'string' ? `: ${message.slice(0, 200)}` : ''}`);
    const metadata = fieldsOf(responseBody['metadata']);
    const spec = fieldsOf(responseBody['spec']);
    const { replicas } = spec;
    const isOurs = kind === 'StatefulSet' && metadata['name'] === name && metadata['namespace'] === namespace;
    if (!isOurs || typeof replicas !== 'number' || !Number.isInteger(replicas) || replicas < 0) {
      return unknown(`the response from the Kubernetes API does not describe the StatefulSet ${name}`);
    }
    if (fieldsOf(spec['ordinals'])['start'] !== undefined && fieldsOf(spec['ordinals'])['start'] !== 0) {
      return unknown('the StatefulSet sets ordinals.start, which is not supported; change membership manually with `grove member`');
    }
    const { uid, generation, deletionTimestamp } = metadata;
    if (typeof uid !== 'string' || typeof generation !== 'number')
      return unknown('the StatefulSet returned by the Kubernetes API has no metadata.uid or metadata.generation');
    if (this.newest?.uid === uid && generation < this.newest.generation)
      return unknown('the Kubernetes API returned an outdated version of the StatefulSet');
    this.newest = { uid, generation };
    return deletionTimestamp === undefined ? { type: 'wanted', replicas } : { type: 'deleted' };
  }
}

function unknown(problem: string): ReplicaCount {
  return { type: 'unknown', problem };
}
