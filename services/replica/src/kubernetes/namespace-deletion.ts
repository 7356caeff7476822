import type { StatefulSet } from '../configuration/stateful-set';
import { fieldsOf, getObject } from './api-request';

/**
 * Returns true if the pod's namespace is being deleted, and false if it is not or the API does not tell. Since 1.33, Kubernetes deletes a
 * namespace's pods first, and keeps the StatefulSet and the service account until the pods are gone.
 */
export async function isNamespaceTerminating(statefulSet: StatefulSet, timeoutMs: number): Promise<boolean> {
  const result = await getObject(statefulSet, 'namespaces', '', timeoutMs);
  return result.type === 'response' && result.code === 200 && fieldsOf(result.body['status'])['phase'] === 'Terminating';
}
