import { connect, createPolicy, newUser } from '@grove/typescript';
import { rightNames, type AccessRule } from '@grove/access-policy';
import { superuser } from '../../cluster/superuser';
import { SIZES, znodePaths } from '../workloads';
import { grove } from './grove';
import type { Target } from './target';

const RULES = 1_000;

/**
 * Grove with mandatory authentication and the audit log enabled. The load runs as a single user. A tenth of the access rules match the
 * znodes that the load uses.
 */
export const groveAccess: Target = {
  ...grove,
  name: 'grove-access',
  async start(options) {
    const running = await grove.start({ ...options, flags: { ...options.flags, ...superuser.flags, 'audit-log': 'audit.log' } });
    const rules = SIZES.map(znodePaths).flatMap(({ parent, paths }): AccessRule[] => [
      { path: parent, who: 'role:load', allow: rightNames },
      ...paths.filter((_, n) => n % 20 === 0).map((path) => ({ path, who: 'user:load', deny: ['delete'] as const })),
    ]);
    for (let team = 0; rules.length < RULES; team++) rules.push({ path: `/teams/${team}`, who: `group:${team}`, allow: rightNames });
    const roles = [
      { name: 'admin', members: ['group:admins'] },
      { name: 'load', members: ['user:load'] },
    ];
    const root = await connect({ endpoints: running.endpoints, auth: superuser.auth });
    await createPolicy(root, { anonymous: false, users: [await newUser('load', 'load')], roles, rules });
    await root.close();
    return Object.assign(running, { name: this.name, entry: { password: 'load:load' } });
  },
};
