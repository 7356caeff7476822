import { GroveError, changeMembers, listMembers } from '@grove/typescript';
import type { MembershipChange } from '@grove/wire';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { RECOVERY_MS, claimData, waitVoting, type Nemesis, type NemesisContext } from '../nemesis';
import { wipeDataDirectory } from './wiped';

export const membership: Nemesis = {
  name: 'membership',
  description: 'remove a replica, possibly the leader, and add it again with an empty data directory',
  unavailableReason: ({ cluster }) => (cluster.ids.length < 3 ? 'requires at least three replicas' : null),
  async inject(world) {
    const { cluster, supervisor } = world;
    const id = claimData(world);
    if (id === null) return null;
    const forbidExit = supervisor.allowExit([id]);
    await changeMember(world, id, false, { leaving: [id] });
    return {
      description: `replica ${id} was removed from the cluster`,
      heal: async () => {
        const restart = await supervisor.kill([id]);
        forbidExit();
        wipeDataDirectory(world, id);
        await changeMember(world, id, true, {
          joining: [{ replica: id, peerAddress: cluster.peerAddress(id), clientAddress: cluster.endpoint(id) }],
        });
        restart();
        await waitVoting(world, id);
        world.damaged.delete(id);
      },
    };
  },
};

/**
 * Retries a membership change until it has taken effect. Retries are needed for two reasons: the leader rejects changes until it has
 * contact with a quorum, and the outcome of an attempt may be unknown.
 */
async function changeMember({ cluster }: NemesisContext, id: number, isMember: boolean, change: Partial<MembershipChange>): Promise<void> {
  const endpoints = cluster.endpoints(cluster.ids.filter((each) => each !== id));
  await until(`replica ${id} is ${isMember ? 'added' : 'removed'}`, RECOVERY_MS, async () => {
    try {
      const { members, version } = await listMembers(endpoints);
      if (members.some(({ replica }) => replica === id) === isMember) return true;
      await changeMembers(endpoints, { version, joining: [], leaving: [], members: null, ...change }, { auth: superuser.auth });
    } catch (error) {
      if (!(error instanceof GroveError)) throw error;
    }
    return false;
  });
}
