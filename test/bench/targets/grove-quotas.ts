import { connect, digestIdentity } from '@grove/typescript';
import { Right } from '@grove/wire';
import { superuser } from '../../cluster/superuser';
import { SIZES, ZNODES, znodePaths } from '../workloads';
import { grove } from './grove';
import type { Target } from './target';

const TEAMS = 100;

/**
 * Grove with ACLs and quotas. Each znode is under a quota and has one of 100 ACLs. In each ACL, only the last entry matches the benchmark's
 * clients. Another 100 quotas apply to other paths.
 */
export const groveQuotas: Target = {
  ...grove,
  name: 'grove-quotas',
  async start(options) {
    const running = await grove.start({ ...options, flags: { ...options.flags, ...superuser.flags } });
    const root = await connect({ endpoints: running.endpoints, auth: superuser.auth });
    const teams = Array.from({ length: TEAMS }, (_, team) => `/team-${team}`);
    for (const path of [...teams, ...SIZES.map((dataBytes) => znodePaths(dataBytes).parent)]) {
      await root.create(path, '');
      await root.setQuota(path, { countHard: 10 * ZNODES, bytesHard: 2 ** 30 });
    }
    const listOf = (n: number) =>
      [digestIdentity(`team-${n % TEAMS}`, 'secret'), { scheme: 'ip', id: '10.0.0.0/8' }, { scheme: 'ip', id: '127.0.0.1' }].map(
        (identity) => ({ rights: Right.all, identity }),
      );
    for (const dataBytes of SIZES) {
      await Promise.all(znodePaths(dataBytes).paths.map((path, n) => root.create(path, new Uint8Array(dataBytes), { acl: listOf(n) })));
    }
    await root.close();
    return Object.assign(running, { name: this.name });
  },
};
