import { engineTarget } from './engine-target';
import { migrationTargets } from './migration-targets';
import { retainedLogTargets } from './retained-log-targets';
import { snapshotTarget } from './snapshot-target';
import type { Target } from './target';
import { peerTarget } from './peer-target';
import { textTargets } from './text-targets';
import { tlsTarget } from './tls-target';
import { wireTargets } from './wire-targets';
import { zooKeeperTarget } from './zookeeper-target';

/** All in-process fuzz targets. */
export const targets: readonly Target[] = [
  ...wireTargets,
  snapshotTarget,
  ...retainedLogTargets,
  ...textTargets,
  tlsTarget,
  engineTarget,
  peerTarget,
  zooKeeperTarget,
  ...migrationTargets,
];
