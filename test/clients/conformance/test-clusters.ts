import { connect, createPolicy, newUser, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';

/** A user of the main cluster. The password has characters that a client must not treat specially. */
export const ANN = { user: 'ann', password: 'pä:ss word' };
export const HISTORY_BYTES = 256 * 1024;
export const FOREIGN_REQUESTS_PER_SECOND = 50;

/** A token issuer, and the files with its keys and with certificates. The client certificates are for `CN=di` and `CN=renewed`. */
export interface TestCredentials {
  readonly signer: { readonly issuer: string; token(claims: { sub: string; exp?: number }): string };
  readonly file: (
    name: 'keys' | 'ca' | 'other-ca' | 'cert' | 'key' | 'client-cert' | 'client-key' | 'renewed-cert' | 'renewed-key',
  ) => string;
}

/** The clusters that all scenarios share. */
export interface TestClusters extends TestCredentials {
  /** Three replicas that accept anonymous callers, the user `ANN`, and tokens from `signer`. */
  readonly main: GroveCluster;
  /** One replica of an unrelated cluster. It accepts tokens from `signer`, and limits the request rate of each identity. */
  readonly foreign: GroveCluster;
  /** One replica that accepts only TLS, and verifies optional client certificates. */
  readonly secure: GroveCluster;
  readonly admin: GroveClient;
  close(): Promise<void>;
}

export async function startTestClusters({ signer, file }: TestCredentials): Promise<TestClusters> {
  const tokenFlags = { 'token-issuer': signer.issuer, 'token-keys': file('keys') };
  const [main, foreign, secure] = await Promise.all([
    GroveCluster.start({
      name: 'conformance',
      flags: {
        ...superuser.flags,
        ...tokenFlags,
        'session-timeout-min-ms': 1_000,
        'history-max-bytes': HISTORY_BYTES,
        // With a history on disk, a watch would resume instead of failing with COMPACTED.
        'history-retention-ms': 0,
      },
    }),
    GroveCluster.start({
      name: 'conformance-foreign',
      replicas: 1,
      flags: { ...tokenFlags, 'identity-requests-max-per-second': FOREIGN_REQUESTS_PER_SECOND },
    }),
    GroveCluster.start({
      name: 'conformance-tls',
      replicas: 1,
      flags: { 'client-tls-cert': file('cert'), 'client-tls-key': file('key'), 'client-tls-ca': file('ca') },
    }),
  ]);
  const admin = await connect({ endpoints: main.endpoints(), auth: superuser.auth, sessionTimeoutMs: 40_000 });
  await createPolicy(admin, {
    anonymous: true,
    users: [await newUser(ANN.user, ANN.password)],
    roles: [{ name: 'admin', members: ['oidc:operator'] }],
    rules: [{ path: '/', who: 'world:anyone', allow: ['read', 'write', 'create', 'delete', 'admin'] }],
  });
  const close = async (): Promise<void> => {
    await admin.close();
    await Promise.all([main, foreign, secure].map((cluster) => cluster.close()));
  };
  return { main, foreign, secure, admin, signer, file, close };
}

/** Starts one replica that refuses anonymous clients. */
export async function startClosedCluster(): Promise<GroveCluster> {
  const cluster = await GroveCluster.start({ name: 'conformance-closed', replicas: 1, flags: superuser.flags });
  const admin = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
  await createPolicy(admin, { anonymous: false, users: [], roles: [{ name: 'admin', members: ['oidc:operator'] }], rules: [] }).finally(
    () => admin.close(),
  );
  return cluster;
}
