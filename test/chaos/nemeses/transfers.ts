import { GroveError, transferLeadership } from '@grove/typescript';
import { superuser } from '../../cluster/superuser';
import { pause } from '../../cluster/until';
import { repeat, type Nemesis } from '../nemesis';

const CALL_MS = 2_000;

export const transfers: Nemesis = {
  name: 'transfers',
  description: 'transfer leadership again and again',
  longestMs: 8_000,
  unavailableReason: ({ cluster }) => (cluster.ids.length < 2 ? 'requires at least two replicas' : null),
  inject({ cluster, random, targets, sparesMajority }) {
    const ids = cluster.ids.filter((id) => !sparesMajority || !targets.includes(id));
    // The bound on session expiry, which the liveness probe checks, assumes that a leader lasts at least 500 ms.
    const everyMs = random.pick([sparesMajority ? 500 : 200, 1_000]);
    let count = 0;
    return {
      description: `transferring leadership among ${ids.join(', ')} every ${everyMs} ms`,
      heal: repeat(async () => {
        const to = ids[count++ % ids.length] ?? 0;
        await transferLeadership(cluster.endpoint(to), to, { auth: superuser.auth, timeoutMs: CALL_MS }).catch((error: unknown) => {
          if (!(error instanceof GroveError)) throw error;
        });
        await pause(everyMs);
      }),
    };
  },
};
