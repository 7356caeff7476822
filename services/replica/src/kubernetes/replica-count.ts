import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StatefulSet } from '../configuration/stateful-set';
import { httpGet, type Reply } from '../connections/http-get';

/** The result of reading the StatefulSet from the Kubernetes API. */
export type ReplicaCount =
  | { readonly type: 'wanted'; readonly replicas: number }
  /** The StatefulSet was deleted or is being deleted. */
  | { readonly type: 'deleted' }
  /** The replica count could not be determined reliably. `problem` gives the cause and the remedy. */
  | { readonly type: 'unknown'; readonly problem: string };

const TIMEOUT_MS = 5_000;
/** Maximum size of the API response. A StatefulSet is typically tens of KiB, mostly `managedFields`. */
const BODY_BYTES_MAX = 4 * 1024 * 1024;

/** Reads the StatefulSet's desired replica count from the API server. */
export class ReplicaCounter {
  /**
   * The newest generation of the StatefulSet seen so far. A response with an older generation comes from a lagging API server and is
   * ignored.
   */
  private newest: { readonly uid: string; readonly generation: number } | null = null;

  constructor(private readonly statefulSet: StatefulSet) {}

  /** Fetches the replica count. Never rejects. */
  async fetch(): Promise<ReplicaCount> {
    const { accountDir } = this.statefulSet;
    let account: readonly [string, string, string];
    try {
      // Read the files every time, because the kubelet rotates the token hourly.
      const [token, ca, namespace] = await Promise.all(
        ['token', 'ca.crt', 'namespace'].map((file) => readFile(join(accountDir, file), 'utf8')),
      );
      account = [token?.trim() ?? '', ca ?? '', namespace?.trim() ?? ''];
    } catch (error) {
      return unknown(`cannot read the pod's service account (${textOf(error)}); enable automountServiceAccountToken`);
    }
    const [token, ca, namespace] = account;
    try {
      return this.parseResponse(await this.get(token, ca, namespace), namespace);
    } catch (error) {
      const { host, port } = this.statefulSet.api;
      return unknown(`the Kubernetes API at ${host}:${port} is unreachable (${textOf(error)})`);
    }
  }

  private get(token: string, ca: string, namespace: string): Promise<Reply> {
    const { api, name } = this.statefulSet;
    const path = `/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/statefulsets/${encodeURIComponent(name)}`;
    const headers = { authorization: `Bearer ${token}`, accept: 'application/json' };
    return httpGet({ ...api, path, ca, headers }, TIMEOUT_MS, BODY_BYTES_MAX);
  }

  private parseResponse({ code, body }: Reply, namespace: string): ReplicaCount {
    const { name } = this.statefulSet;
    const responseBody = fieldsOf(parsed(body.toString()));
    const { kind, reason, message } = responseBody;
    if (code === 401 || code === 403) {
      return unknown(`the pod is not permitted to read its StatefulSet (HTTP status ${code}); apply deploy/kubernetes/access.yaml`);
    }
    if (code === 404 && kind === 'Status' && reason === 'NotFound') return { type: 'deleted' };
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

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
