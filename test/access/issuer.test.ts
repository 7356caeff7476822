import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { connect, createPolicy } from '@grove/typescript';
import { rightNames } from '@grove/access-policy';
import { repositoryRoot } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { pause, until } from '../cluster/until';
import { withCluster } from '../cluster/with-cluster';
import { protocolClients } from './protocol-clients';

const TOKEN_SECONDS = 10;
const ROTATIONS = 4;

test('tokens stay valid while a real issuer rotates its keys, and a session is notified if its token expires without being renewed', async () => {
  const program = join(repositoryRoot, 'test', 'access', 'issuer.mjs');
  const child = fork(program, [String(TOKEN_SECONDS)], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'], execArgv: [] });
  const [issuer] = (await once(child, 'message')) as [string];
  const signingKeys = new Set<string>();
  const newToken = async (): Promise<string> => {
    const body = new URLSearchParams({ grant_type: 'client_credentials' });
    const response = await fetch(`${issuer}/token`, { method: 'POST', headers: { authorization: `Basic ${btoa('app:secret')}` }, body });
    const { access_token: token } = (await response.json()) as { access_token: string };
    signingKeys.add(token.split('.')[0] ?? '');
    return token;
  };

  await withCluster(
    { name: 'issuer', stableLeader: true, zooKeeper: true, flags: { ...superuser.flags, 'token-issuer': issuer } },
    async (cluster) => {
      const endpoints = cluster.endpoints();
      const root = await connect({ endpoints, auth: superuser.auth });
      const rules = [{ path: '/', who: 'oidc:app', allow: rightNames }];
      await createPolicy(root, { anonymous: false, users: [], roles: [{ name: 'admin', members: ['oidc:boss'] }], rules });
      await Promise.all([root.create('/load', ''), root.create('/watched', ''), root.close()]);

      const renewing = await connect({ endpoints, auth: [{ scheme: 'bearer', credential: newToken }] });
      const changes = renewing.watchStream('/watched');
      await changes.live();
      const expiring = await connect({ endpoints, auth: [{ scheme: 'bearer', credential: await newToken() }] });
      const results: string[] = [];
      let isOver = false;
      const inSession = async (): Promise<void> => {
        for (; !isOver; await pause(10)) {
          const { zxid } = await renewing.setData('/watched', '');
          results.push((await changes.next()).value?.zxid === zxid ? 'OK' : 'another event');
        }
      };
      const withNewTokens = Object.entries(protocolClients).map(async ([name, open]) => {
        for (let round = 0; !isOver; round += 1) {
          const endpoint = (name === 'zookeeper' ? cluster.zooKeeperEndpoints() : endpoints)[round % 3] ?? '';
          const protocolClient = await open(endpoint, { scheme: 'bearer', credential: await newToken() });
          results.push(
            ...(await Promise.all(Array.from({ length: 20 }, (_, n) => protocolClient.do(n % 2 === 0 ? 'setData' : 'getData', '/load')))),
          );
          await Promise.all([protocolClient.close(), pause(100)]);
        }
      });
      const rotating = async (): Promise<void> => {
        for (let rotation = 1; rotation <= ROTATIONS; rotation += 1) {
          await pause(2_000);
          await fetch(`${issuer}/rotate`, { method: 'POST' });
          await until('the new key is in use', 20_000, () => signingKeys.size > rotation);
        }
        await until('the first tokens have expired', 20_000, () => expiring.state === 'AUTH_FAILED');
        await pause(500);
        isOver = true;
      };
      try {
        await Promise.all([inSession(), rotating(), ...withNewTokens]);
        await expect(expiring.getData('/load')).rejects.toThrow('the token has expired');
        process.stderr.write(`${results.length} calls with ${signingKeys.size} signing keys\n`);
        expect(new Set(results)).toEqual(new Set(['OK']));
      } finally {
        isOver = true;
        await Promise.all([changes.return(), renewing.close(), expiring.close()]);
      }
    },
  ).finally(() => child.kill());
}, 120_000);
