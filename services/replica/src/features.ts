/** The only module of the server that imports the features. See DESIGN.md, "The core and the features". */
import { BackupFeature } from './backup/backup-feature';
import { DiagnosticsFeature } from './diagnostics/diagnostics-feature';
import { HistoryFeature } from './history/history-feature';
import { kubernetesFeature } from './kubernetes/kubernetes-feature';
import { HttpFeature } from './nodes-api/http-feature';
import { recipesFeature } from './recipes/recipes-feature';
import type { Core, ReplicaFeature } from './feature-hooks';
import { ZooKeeperFeature } from './zookeeper/zookeeper-feature';

export { preparePod as prepareProcess } from './kubernetes/kubernetes-feature';

/** Returns the features. Each startup hook runs in this order, and each shutdown hook in the reverse order. */
export function createFeatures(core: Core): readonly ReplicaFeature[] {
  const zooKeeper = new ZooKeeperFeature(core);
  const backup = new BackupFeature(core);
  return [
    zooKeeper,
    backup,
    kubernetesFeature(core),
    recipesFeature(core),
    new HistoryFeature(core),
    new DiagnosticsFeature(core, backup, zooKeeper),
    new HttpFeature(core),
  ];
}
