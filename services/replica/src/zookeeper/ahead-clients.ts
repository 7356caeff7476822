import type { EngineApi } from '@grove/engine';
import type { Logger } from '../telemetry';
import { RefusalLog } from '../connections/refusal-log';

/** Returns a function that logs a client from a later zxid than the cluster's. Such a client only sees its connection close, and retries. */
export function aheadClientReporter(
  engine: Pick<EngineApi, 'status'>,
  logger: Pick<Logger, 'log'>,
): (lastZxidSeen: number, address: string) => void {
  const log = new RefusalLog(logger);
  return (lastZxidSeen, address) =>
    log.warn(
      'refused a ZooKeeper client that has seen a later zxid than this cluster has reached: the data was wiped, or the client comes from another cluster',
      {
        remedy: 'restart the client so that it forgets the zxid. If the data was lost by accident, restore a backup instead',
        address,
        lastZxidSeen,
        zxid: engine.status().appliedIndex,
      },
    );
}
