import { connect, createPolicy, newUser, type GroveClient } from '@grove/typescript';
import { rightNames } from '@grove/access-policy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';

/** The SASL user name and password that kazoo's tests expect. */
export const SASL_USER = { name: 'jaasuser', password: 'jaas_password' };

/**
 * Runs `work` on a cluster that has the SASL user. If `path` is set, anonymous access is disabled and the user can access only that
 * subtree.
 */
export async function withSaslCluster<T>(path: string | null, work: (cluster: GroveCluster, root: GroveClient) => Promise<T>): Promise<T> {
  const cluster = await GroveCluster.start({ name: 'sasl', zooKeeper: true, flags: { ...superuser.flags, 'four-letter-words': '*' } });
  const root = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
  try {
    await createPolicy(root, {
      anonymous: path === null,
      users: [await newUser(SASL_USER.name, SASL_USER.password, { sasl: true })],
      roles: [{ name: 'admin', members: ['x509:CN=nobody'] }],
      rules: [{ path: path ?? '/', who: path === null ? 'world:anyone' : `user:${SASL_USER.name}`, allow: rightNames }],
    });
    return await work(cluster, root);
  } finally {
    await root.close();
    await cluster.close();
  }
}
