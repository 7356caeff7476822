import { ErrorCode, type ServerInfo } from '@grove/wire';
import { GroveError } from './session';

/** A cluster at a lower level may ignore a field that this library sends, such as the condition of a write. */
export const FEATURE_LEVEL_MIN = 8;
/** How long an endpoint's level is trusted, because another cluster can take over the address. */
const ENDPOINT_REUSE_MS = 10_000;

/** The cluster IDs and endpoints that have reported a sufficient level. A cluster's level never decreases. */
const supported = new Set<string>();

/** Records a sufficient level. A lower one proves nothing, because a replica that is starting has not applied its log yet. */
export function recordLevel(endpoint: string, info: ServerInfo | null): void {
  if (info === null || info.featureLevel < FEATURE_LEVEL_MIN) return;
  if (info.clusterId !== undefined) supported.add(info.clusterId);
  if (!supported.has(endpoint)) setTimeout(() => supported.delete(endpoint), ENDPOINT_REUSE_MS).unref();
  supported.add(endpoint);
}

export function isKnownSupported(clusterIdOrEndpoint: string): boolean {
  return supported.has(clusterIdOrEndpoint);
}

export function levelTooLow(level: number): GroveError {
  const cause = `the cluster is at feature level ${Math.max(1, level)}, but this client requires level ${FEATURE_LEVEL_MIN}`;
  return new GroveError(ErrorCode.UNIMPLEMENTED, '', `${cause}; upgrade the replicas to 0.6.0 or later, and run \`grove member raise\``);
}
