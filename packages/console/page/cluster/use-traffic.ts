import { useState } from 'preact/hooks';
import { trafficRates, type TrafficRates } from '@grove/diagnosis';
import { queryReplicas } from './query-replicas';
import { usePolling } from './use-polling';

const POLL_INTERVAL_MS = 5_000;
/**
 * Number of entries requested from each replica. It is larger than the number shown, because a path can rank low on each replica but high
 * in the cluster-wide total.
 */
const ROWS_PER_REPLICA = 100;

/** Polls the request rates of the busiest clients and paths. Returns null until a replica has responded. */
export function useTraffic(): TrafficRates | null {
  const [rates, setRates] = useState<TrafficRates | null>(null);
  usePolling(
    POLL_INTERVAL_MS,
    async (signal) => {
      try {
        const responses = await queryReplicas('ListTraffic', { limit: ROWS_PER_REPLICA }, 'DiagnosticsService');
        const reports = responses.flatMap(({ replica, answer }) => (answer === null ? [] : [{ replica, traffic: answer }]));
        if (!signal.aborted && reports.length > 0) setRates(trafficRates(reports));
      } catch {
        // Ignore the error, because the cluster health poll already reports unreachable replicas.
      }
    },
    [],
  );
  return rates;
}
