/**
 * The ConfigMap that lets a StatefulSet bootstrap only once, even if it loses all volumes. Its key `bootstrap` is absent at first. It holds
 * the incarnation of the first pod from before that pod bootstraps, and `done` after a pod has seen the cluster. The pods create the
 * ConfigMap, because a deployment tool could replace one that is in the chart.
 */
import type { StatefulSet } from '../configuration/stateful-set';
import { fieldsOf, isNotFound, requestObject, type Fields, type Patch } from './api-request';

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
  const request = async (patch?: Patch): Promise<Fields | string> => {
    const result = await requestObject(statefulSet, 'configmaps', name, TIMEOUT_MS, patch);
    if (result.type === 'failure') return result.problem;
    if ([200, 201].includes(result.code) && result.body['kind'] === 'ConfigMap') return result.body;
    if (patch === undefined && isNotFound(result.code, result.body))
      return request({ type: 'apply-patch+yaml', body: emptyRecord(statefulSet) });
    return `cannot update the ConfigMap ${name} (HTTP status ${result.code}); check that the pod's Role can get, create and patch it`;
  };
  const record = await request();
  if (typeof record === 'string') return { type: 'failure', problem: record };
  const stored = fieldsOf(record['data'])['bootstrap'];
  if (stored === value) return { type: 'recorded' };
  if (stored !== undefined && value !== DONE) return { type: 'taken' };
  // A claim is conditional, because the read may be stale.
  const metadata = value === DONE ? {} : { resourceVersion: fieldsOf(record['metadata'])['resourceVersion'] };
  const written = await request({ type: 'merge-patch+json', body: { metadata, data: { bootstrap: value } } });
  return typeof written === 'string' ? { type: 'failure', problem: written } : { type: 'recorded' };
}

/** Applying this to a record that another pod has just written leaves its data alone. */
function emptyRecord(statefulSet: StatefulSet): Fields {
  const labels = { 'app.kubernetes.io/name': 'grove', 'app.kubernetes.io/instance': statefulSet.name };
  // Argo CD can mistake the record for its own by the instance label.
  const annotations = {
    'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
    'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: recordName(statefulSet), labels, annotations } };
}
