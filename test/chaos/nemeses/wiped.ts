import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { forgetSynced, shimFiles } from '../../cluster/power-loss';
import { follower, waitVoting, type Nemesis, type NemesisContext } from '../nemesis';

/** Deletes the contents of a data directory but not the directory itself, which may be a mount point. */
export function wipeDataDirectory({ cluster, hasShim }: NemesisContext, id: number): void {
  const dataDir = cluster.dataDirectory(id);
  for (const name of readdirSync(dataDir)) rmSync(join(dataDir, name), { recursive: true, force: true });
  if (hasShim) forgetSynced(shimFiles(dataDir));
}

export const wiped: Nemesis = {
  name: 'wiped',
  description: "wipe a stopped follower's data directory; it must be readmitted as a new replica",
  unavailableReason: ({ cluster }) =>
    cluster.ids.length < 3 ? 'requires at least three replicas, so that another copy of the data remains' : null,
  async inject(world) {
    const { cluster } = world;
    const id = await follower(world);
    await cluster.kill(id);
    wipeDataDirectory(world, id);
    return {
      what: `wiped the data directory of replica ${id}`,
      heal: async () => {
        cluster.startReplica(id);
        // Wait until this replica is a voter again, because it is not safe to wipe another data directory before then.
        await waitVoting(world, id);
      },
    };
  },
};
