import type { Logger } from '../telemetry';
import type { Configuration } from '../configuration/configuration';
import { usableHost } from '../configuration/listen-host';
import { PODS_MAX } from '../configuration/stateful-set';
import { httpEndpoints } from '../health/http';
import { STOP_SIGNALS } from '../process/stop-signals';

/**
 * Runs a spare pod: a pod whose replica ID exceeds the maximum cluster size. The pod never becomes ready, and reports why. It keeps running
 * because exiting would cause a crash loop.
 */
export function runSparePod({ statefulSet, listenHost, httpPort }: Configuration, logger: Logger): void {
  const reason = `a cluster has at most ${PODS_MAX} replicas, so this pod is idle; scale down with: kubectl scale statefulset ${statefulSet?.name ?? ''} --replicas=${PODS_MAX}`;
  logger.log('error', reason);
  const http = httpEndpoints({
    metrics: () => Promise.resolve({ contentType: 'text/plain', text: '' }),
    whyNotReady: () => reason,
    limitation: () => null,
    readinessLines: () => [`[-]member failed: ${reason}`],
    status: () => null,
  });
  usableHost(listenHost)
    .then((host) => http.listen(host, httpPort))
    .catch((error: unknown) => {
      logger.failure('failed to start the spare pod', error instanceof Error ? error : new Error(String(error)));
      process.exitCode = 1;
    });
  for (const signal of STOP_SIGNALS) process.once(signal, () => http.close());
}
