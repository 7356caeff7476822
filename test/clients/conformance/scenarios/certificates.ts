import { X509Certificate, createHash, generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { changePolicy } from '@grove/typescript';
import { until } from '../../../cluster/until';
import { ClientError, EVENTUALLY_MS, type Client } from '../driver';
import { AT_ONCE_MS, SHORT_SESSION_MS, childCount, eventually, type ScenarioContext, type Scenarios } from '../scenario';

interface KeyFiles {
  readonly cert: Buffer | string;
  readonly key: Buffer | string;
}

/** Writes the client's own certificate and key. Returns the TLS options that name them. */
function install({ clusters: { file }, driver }: ScenarioContext, { cert, key }: KeyFiles) {
  const tls = { caFile: file('ca'), certFile: `${file('client-cert')}-${driver.name}`, keyFile: `${file('client-key')}-${driver.name}` };
  writeFileSync(tls.certFile, cert);
  writeFileSync(tls.keyFile, key);
  return tls;
}

function revoke({ clusters }: ScenarioContext, { cert }: KeyFiles): Promise<void> {
  const { publicKey, subject } = new X509Certificate(cert);
  const key = createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('hex');
  return changePolicy(clusters.secureAdmin, (policy) => ({ ...policy, revoked: [...(policy.revoked ?? []), { key, subject }] }));
}

async function subjectsOf(client: Client): Promise<string[]> {
  return (await client.call('whoAmI', {})).identities.filter(({ scheme }) => scheme === 'x509').map(({ id }) => id);
}

export const certificateScenarios: Scenarios = {
  'uses a renewed client certificate after a reconnect': async (context) => {
    const { authority, secure } = context.clusters;
    const proxies = await context.network(secure.endpoints());
    const client = await context.connect({ endpoints: proxies.endpoints, tls: install(context, authority.issue('CN=first')) });
    expect(await subjectsOf(client)).toEqual(['CN=first']);
    install(context, authority.issue('CN=renewed'));
    proxies.cut();
    expect(await subjectsOf(client)).toEqual(['CN=renewed']);
  },

  'after its certificate is revoked, a client reads the files again, and its cache and waiters continue': async (context) => {
    const { clusters, connect, root } = context;
    const { authority, secure, secureAdmin: admin } = clusters;
    const [path, lock, barrier] = [`${root}/config`, `${root}/lock`, `${root}/barrier`];
    const [first, second, third] = [authority.issue('CN=jobs'), authority.issue('CN=jobs'), authority.issue('CN=jobs')];
    const blocker = await admin.create(`${lock}/_c_operator-lock-`, '', { parents: true, sequential: true, ephemeral: true });
    await admin.create(barrier, '');
    const client = await connect({ endpoints: secure.endpoints(), tls: install(context, first), sessionTimeoutMs: SHORT_SESSION_MS });
    const cache = await client.open('cache', { path });
    const waiters = [client.open('lock', { path: lock }), client.call('barrierWait', { path: barrier })];
    await eventually(() => childCount(admin, lock), 2);
    const recovers = async (data: string): Promise<void> => {
      await admin.put(path, data);
      await eventually(() => [cache.received('cacheChange').at(-1)?.data, cache.received('failed')], [data, []]);
      await until('a write succeeds', EVENTUALLY_MS, () => client.call('put', { path: root, data }));
    };
    install(context, second);
    await revoke(context, first);
    await recovers('planned replacement');
    await revoke(context, second);
    await eventually(
      () => client.call('exists', { path, timeoutMs: 1_000 }).then(() => 'accepted', String),
      expect.stringContaining('revoked'),
    );
    install(context, third);
    await recovers('late replacement');
    await Promise.all([admin.delete(blocker.path), admin.delete(barrier), ...waiters]);
  },

  'uses an unusual key, or says at once that it cannot': async (context) => {
    const { authority, secure } = context.clusters;
    const pairs = {
      Ed25519: generateKeyPairSync('ed25519'),
      Ed448: generateKeyPairSync('ed448'),
      'P-521': generateKeyPairSync('ec', { namedCurve: 'P-521' }),
      secp256k1: generateKeyPairSync('ec', { namedCurve: 'secp256k1' }),
      encrypted: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
    };
    const outcomes: string[] = [];
    for (const [name, pair] of Object.entries(pairs)) {
      const { cert, key } = authority.issue('CN=unusual', undefined, undefined, undefined, pair);
      const encrypted = pair.privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' });
      const tls = install(context, { cert, key: name === 'encrypted' ? encrypted : key });
      const outcome = await context
        .connect({ endpoints: secure.endpoints(), tls, connectTimeoutMs: AT_ONCE_MS })
        .then(subjectsOf)
        .then(
          (subjects) => `connected as ${subjects.join() || 'nobody'}`,
          (error: unknown) => (error instanceof ClientError ? error.report.message.replaceAll(tls.keyFile, 'FILE') : String(error)),
        );
      outcomes.push(`${name} => ${outcome}`);
    }
    const explained = /=> (connected as CN=unusual|(?=.*\bkey\b).*(support|encrypted|ECDSA))/is;
    expect(outcomes.filter((outcome) => !explained.test(outcome))).toEqual([]);
  },
};
