import { connect, createPolicy, newUser, type GroveClient } from '@grove/typescript';
import { rightNames } from '@grove/access-policy';
import { ClientNetwork } from '../../clients/conformance/client-network';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { tlsFlags } from '../targets/grove';
import { writeCertificate } from '../targets/variants';

export const USER = { user: 'app', password: 'secret' };
export const LOGIN = `${USER.user}:${USER.password}`;
/** The login of an administrator, for the calls that require one. */
export const OPERATOR_LOGIN = `operator:${USER.password}`;

/** One replica with TLS and an access policy. Replication would add a constant to each write, which hides growth. */
export interface Stage {
  readonly directory: string;
  readonly caFile: string;
  readonly replicaPid: number;
  readonly metricsUrl: string;
  /** The proxies that the measured clients use, for the client port and the ZooKeeper port. */
  readonly network: ClientNetwork;
  /** An ordinary user's client that prepares the cases, and bypasses the proxies. */
  readonly fixture: GroveClient;
  /** Connects another client like `fixture`. */
  readonly connect: () => Promise<GroveClient>;
}

export async function withStage(directory: string, work: (stage: Stage) => Promise<void>): Promise<void> {
  const tls = writeCertificate(directory);
  const ca = tls.cert;
  const flags = { ...superuser.flags, ...tlsFlags(tls) };
  const cluster = await GroveCluster.start({ name: 'growth', directory, flags, replicas: 1, zooKeeper: true });
  try {
    const options = { endpoints: cluster.endpoints(), tls: { caFile: ca }, sessionTimeoutMs: 40_000 };
    await using root = await connect({ ...options, auth: superuser.auth });
    await createPolicy(root, {
      anonymous: false,
      users: await Promise.all([USER.user, 'operator'].map((name) => newUser(name, USER.password))),
      roles: [{ name: 'admin', members: ['user:operator'] }],
      rules: [{ path: '/app', who: `user:${USER.user}`, allow: rightNames }],
    });
    await root.create('/app', '');
    const connectUser = (): Promise<GroveClient> => connect({ ...options, auth: [{ scheme: 'password', credential: LOGIN }] });
    await using fixture = await connectUser();
    const network = await ClientNetwork.start([...cluster.endpoints(), ...cluster.zooKeeperEndpoints()]);
    const [replicaPid, metricsUrl] = [cluster.pid(1), cluster.httpUrl(1, '/metrics')];
    await work({ directory, caFile: ca, replicaPid, metricsUrl, network, fixture, connect: connectUser }).finally(() => network.close());
  } finally {
    await cluster.close();
  }
}
