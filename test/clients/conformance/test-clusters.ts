import type { TestAuthority } from '@grove/replica/testing/certificates.testkit';
import { connect, createPolicy, newUser, type AccessPolicy, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';

/** A user of the main cluster. The password has characters that a client must not treat specially. */
export const ANN = { user: 'ann', password: 'pä:ss word' };
export const HISTORY_BYTES = 256 * 1024;
export const FOREIGN_REQUESTS_PER_SECOND = 50;

/** A CA, a token issuer, and files with keys and certificates. The client certificate is for `CN=di`. */
export interface TestCredentials {
  readonly authority: TestAuthority;
  readonly signer: { readonly issuer: string; token(claims: { sub: string; exp?: number }): string };
  readonly file: (name: 'keys' | 'ca' | 'other-ca' | 'cert' | 'key' | 'client-cert' | 'client-key') => string;
}

/** The clusters that all scenarios share. */
export interface TestClusters extends TestCredentials {
  /** Three replicas that accept anonymous callers, the user `ANN`, and tokens from `signer`. */
  readonly main: GroveCluster;
  /** One replica of an unrelated cluster. It accepts tokens from `signer`, and limits the request rate of each identity. */
  readonly foreign: GroveCluster;
  /** One replica that accepts only TLS, and verifies optional client certificates. */
  readonly secure: GroveCluster;
  /** Superusers of `main` and `secure`. */
  readonly admin: GroveClient;
  readonly secureAdmin: GroveClient;
  close(): Promise<void>;
}

export async function startTestClusters({ authority, signer, file }: TestCredentials): Promise<TestClusters> {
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
      flags: { ...superuser.flags, 'client-tls-cert': file('cert'), 'client-tls-key': file('key'), 'client-tls-ca': file('ca') },
    }),
  ]);
  const asSuperuser = { auth: superuser.auth, sessionTimeoutMs: 40_000 };
  const admin = await connect({ endpoints: main.endpoints(), ...asSuperuser });
  const secureAdmin = await connect({ endpoints: secure.endpoints(), tls: { caFile: file('ca') }, ...asSuperuser });
  const policy: AccessPolicy = {
    anonymous: true,
    users: [await newUser(ANN.user, ANN.password)],
    roles: [{ name: 'admin', members: ['oidc:operator'] }],
    rules: [{ path: '/', who: 'world:anyone', allow: ['read', 'write', 'create', 'delete', 'admin'] }],
  };
  await Promise.all([admin, secureAdmin].map((each) => createPolicy(each, policy)));
  const close = async (): Promise<void> => {
    await Promise.all([admin.close(), secureAdmin.close()]);
    await Promise.all([main, foreign, secure].map((cluster) => cluster.close()));
  };
  return { main, foreign, secure, admin, secureAdmin, authority, signer, file, close };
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
