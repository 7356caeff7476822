import type { Logger } from '../telemetry';
import type { Configuration } from '../configuration/configuration';
import { PODS_MAX } from '../configuration/stateful-set';
import type { Core, ReplicaFeature } from '../feature-hooks';
import { readNamespace } from './api-request';
import { ClientAddresses } from './client-address';
import { MembershipReconciler } from './membership-reconciler';
import { PodResolver } from './pod-resolver';
import { PodVolume, preparePodVolume } from './pod-volume';
import { scaleReader } from './scale-reader';
import { runSparePod } from './spare-pod';

/** Prepares a pod's data directory, before the stores are opened. Returns false for a spare pod, which must not run a replica. */
export function preparePod(configuration: Configuration, logger: Logger): boolean {
  const isSpare = configuration.statefulSet !== null && configuration.statefulSet.ordinal >= PODS_MAX;
  if (isSpare) runSparePod(configuration, logger);
  else preparePodVolume(configuration, logger);
  return !isSpare;
}

/** Keeps the membership in line with the StatefulSet. It has no hooks unless the replica is a pod of one. */
export function kubernetesFeature({ configuration, clock, logger, availabilityOf }: Core): ReplicaFeature {
  const { statefulSet, dataDir, client } = configuration;
  if (statefulSet === null) return {};
  const nowMs = (): number => clock.nowMs();
  const reconciler = new MembershipReconciler({
    statefulSet,
    volume: new PodVolume(dataDir),
    logger,
    clientAddresses: new ClientAddresses(statefulSet, readNamespace(statefulSet), client.tls),
    isReachable: async (replica, address) => (await availabilityOf(replica, address)) !== null,
    nowMs,
  });
  return {
    orchestrator: {
      resolver: new PodResolver(statefulSet, nowMs),
      bootstrapOptions: (configured) => reconciler.bootstrapOptions(configured),
      readScale: scaleReader(statefulSet),
    },
    onRunning: (engine) => reconciler.start(engine),
    beforeEngineStop: async (untilMs) => {
      await reconciler.leave(untilMs);
      reconciler.stop();
    },
  };
}
