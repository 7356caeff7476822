/**
 * The ConfigMap that lets a StatefulSet bootstrap only once, even if it loses all volumes. Its key `bootstrap` is absent at first. It holds
 * the incarnation of the first pod from before that pod bootstraps, and `done` after a pod has seen the cluster.
 */
import type { StatefulSet } from '../configuration/stateful-set';
import { fieldsOf, requestObject, type Fields } from './api-request';

const DONE = 'done';
const TIMEOUT_MS = 5_000;

export type RecordResult =
  | { readonly type: 'recorded' }
  /** The record belongs to an earlier bootstrap. */
  | { readonly type: 'taken' }
  /** `problem` gives the cause and the remedy. */
  | { readonly type: 'failure'; readonly problem: string };

export function recordName({ name }: StatefulSet): string {
  return `${name}-bootstrap`;
}

/** Reserves the bootstrap for a data directory. The same directory may repeat this, for example after a restart. */
export function claimBootstrap(statefulSet: StatefulSet, incarnation: string): Promise<RecordResult> {
  return write(statefulSet, incarnation);
}

export function recordCluster(statefulSet: StatefulSet): Promise<RecordResult> {
  return write(statefulSet, DONE);
}

async function write(statefulSet: StatefulSet, value: string): Promise<RecordResult> {
  const name = recordName(statefulSet);
  const request = async (patch?: Fields): Promise<Fields | string> => {
    const result = await requestObject(statefulSet, 'configmaps', name, TIMEOUT_MS, patch);
    if (result.type === 'failure') return result.problem;
    if (result.code === 200 && result.body['kind'] === 'ConfigMap') return result.body;
    return `cannot update the ConfigMap ${name} (HTTP status ${result.code}); apply the chart or the manifests again`;
  };
  const record = await request();
  if (typeof record === 'string') return { type: 'failure', problem: record };
  const stored = fieldsOf(record['data'])['bootstrap'];
  if (stored === value) return { type: 'recorded' };
  if (stored !== undefined && value !== DONE) return { type: 'taken' };
  // A claim is conditional, because the read may be stale.
  const metadata = value === DONE ? {} : { resourceVersion: fieldsOf(record['metadata'])['resourceVersion'] };
  const written = await request({ metadata, data: { bootstrap: value } });
  return typeof written === 'string' ? { type: 'failure', problem: written } : { type: 'recorded' };
}
