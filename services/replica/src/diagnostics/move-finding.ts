import type { EngineStatus } from '@grove/engine';
import type { Finding } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';

/** Reports the members that `--previous-members` redirects, because their new addresses are not stored yet. */
export function unfinishedMove(
  { config }: Pick<EngineStatus, 'config'>,
  { engine, peer: { moves = [] } }: Pick<Configuration, 'engine' | 'peer'>,
): Omit<Finding, 'ofCluster'>[] {
  const pending = config.members.flatMap(({ id, peerAddress, clientAddress }) => {
    const listed = engine.initialMembers.find((member) => member.id === id);
    if (listed === undefined || !moves.some((move) => move.id === id && move.from === peerAddress)) return [];
    const [stored, used] = [`${peerAddress}/${clientAddress}`, `${listed.peerAddress}/${listed.clientAddress}`];
    return stored === used ? [] : [`replica ${id} is stored as ${stored} instead of ${used}`];
  });
  if (pending.length === 0) return [];
  return [
    {
      severity: 'problem',
      name: 'move-unfinished',
      problem: `the cluster depends on --previous-members, because ${pending.join(', and ')}`,
      remedy:
        'keep --previous-members, and give it to new replicas too. If this lasts, the logs say why: a voter is down, there are only two voters, or members have swapped addresses. See "If the move does not finish" in docs/operations/membership.md',
    },
  ];
}
