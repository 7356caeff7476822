import { isPodAddress, type StatefulSet } from '../configuration/stateful-set';
import type { Scale } from '../shutdown/quorum-guard';
import { fieldsOf, requestObject } from './api-request';
import { ReplicaCounter } from './replica-count';

const API_TIMEOUT_MS = 1_000;
/** Consecutive denials after which the pod's account counts as deleted. An API server that is starting can deny a valid request. */
const DENIALS_MIN = 2;

/** Returns a function that reads which pods will return after a shutdown. If the API fails, the last known replica count applies. */
export function scaleReader(statefulSet: StatefulSet): () => Promise<Scale> {
  const counter = new ReplicaCounter(statefulSet, API_TIMEOUT_MS);
  /** 0 if the StatefulSet was deleted. */
  let desiredCount = Infinity;
  let denials = 0;
  return async () => {
    const [isNamespaceGone, count] = await Promise.all([isNamespaceTerminating(statefulSet), counter.fetch()]);
    denials = count.type === 'unknown' && count.isDenied === true ? denials + 1 : 0;
    if (count.type !== 'unknown') desiredCount = count.type === 'wanted' ? count.replicas : 0;
    return {
      isClusterStopping: isNamespaceGone || desiredCount === 0 || denials >= DENIALS_MIN,
      isScaledAway: (replica, peerAddress) => replica > desiredCount && isPodAddress(statefulSet, replica, peerAddress),
    };
  };
}

/**
 * Returns true if the pod's namespace is being deleted, and false if it is not or the API does not tell. Since 1.33, Kubernetes deletes a
 * namespace's pods first, and keeps the StatefulSet and the service account until the pods are gone.
 */
async function isNamespaceTerminating(statefulSet: StatefulSet): Promise<boolean> {
  const result = await requestObject(statefulSet, 'namespaces', '', API_TIMEOUT_MS);
  return result.type === 'response' && result.code === 200 && fieldsOf(result.body['status'])['phase'] === 'Terminating';
}
