import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { trustAnchors } from '@grove/platform/trust-anchors';
import type { StatefulSet } from '../configuration/stateful-set';
import { httpGet } from '../connections/http-get';

export type Fields = Readonly<Record<string, unknown>>;

/** A server-side apply also creates a missing object. Unlike a POST, it is authorized by the object's name. */
export interface Patch {
  readonly type: 'merge-patch+json' | 'apply-patch+yaml';
  readonly body: Fields;
}

export type ApiResult =
  /** `body` is empty if the response is not a JSON object. */
  | { readonly type: 'response'; readonly code: number; readonly body: Fields; readonly namespace: string }
  /** `problem` gives the cause and the remedy. */
  | { readonly type: 'failure'; readonly problem: string };

/** Maximum size of the API response. A StatefulSet or a pod is typically tens of KiB, mostly `managedFields`. */
const BODY_BYTES_MAX = 4 * 1024 * 1024;
const GROUPS = { statefulsets: '/apis/apps/v1', pods: '/api/v1', configmaps: '/api/v1', namespaces: '/api/v1' } as const;

/**
 * Reads one object in the pod's namespace from the Kubernetes API, with the pod's service account. Never rejects. For `namespaces`, it
 * reads the pod's namespace itself and ignores `name`. With `patch`, it first applies that patch to the object.
 */
export async function requestObject(
  { api, accountDir }: Pick<StatefulSet, 'api' | 'accountDir'>,
  resource: keyof typeof GROUPS,
  name: string,
  timeoutMs: number,
  patch?: Patch,
): Promise<ApiResult> {
  let account: readonly string[];
  try {
    // Read the files every time, because the kubelet rotates the token hourly.
    account = await Promise.all(['token', 'ca.crt', 'namespace'].map((file) => readFile(join(accountDir, file), 'utf8')));
  } catch (error) {
    return { type: 'failure', problem: `cannot read the pod's service account (${textOf(error)}); enable automountServiceAccountToken` };
  }
  const [token = '', bundle = '', namespace = ''] = account.map((text) => text.trim());
  const ca = trustAnchors(Buffer.from(bundle));
  const namespacePath = `${GROUPS[resource]}/namespaces/${encodeURIComponent(namespace)}`;
  const path = resource === 'namespaces' ? namespacePath : `${namespacePath}/${resource}/${encodeURIComponent(name)}`;
  const headers = {
    authorization: `Bearer ${token}`,
    accept: 'application/json',
    ...(patch && { 'content-type': `application/${patch.type}` }),
  };
  const options = { ...api, ca, headers, ...(patch === undefined ? { path } : { method: 'PATCH', path: `${path}?fieldManager=grove` }) };
  try {
    const { code, body } = await httpGet(options, timeoutMs, BODY_BYTES_MAX, patch && JSON.stringify(patch.body));
    return { type: 'response', code, body: fieldsOf(parsed(body.toString())), namespace };
  } catch (error) {
    return { type: 'failure', problem: `the Kubernetes API at ${api.host}:${api.port} is unreachable (${textOf(error)})` };
  }
}

/** Returns the pod's namespace, or null if no service account is mounted. */
export function readNamespace({ accountDir }: Pick<StatefulSet, 'accountDir'>): string | null {
  try {
    const namespace = readFileSync(join(accountDir, 'namespace'), 'utf8').trim();
    return /^[a-z0-9-]{1,63}$/.test(namespace) ? namespace : null;
  } catch {
    return null;
  }
}

export function isDenied(code: number): boolean {
  return code === 401 || code === 403;
}

/** Returns true if the API server itself, and not a proxy in front of it, reports that the object does not exist. */
export function isNotFound(code: number, { kind, reason }: Fields): boolean {
  return code === 404 && kind === 'Status' && reason === 'NotFound';
}

export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
