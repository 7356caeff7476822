import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';
import { RunningConsole, callConsole } from '../../browser/running-console';
import { withCluster } from '../../cluster/with-cluster';

test('the console connects over TLS with the certificate and password from its command line', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-console-'));
  const authority = new TestAuthority('CN=Root');
  const file = (name: string, content: Buffer): string => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
  const ca = file('ca.crt', authority.cert);
  const server = authority.issue('CN=server');
  const alice = authority.issue('CN=alice');
  const flags = {
    'client-tls-cert': file('server.crt', server.cert),
    'client-tls-key': file('server.key', server.key),
    'client-tls-ca': ca,
  };
  const own = ['--tls-ca', ca, '--tls-cert', file('alice.crt', alice.cert), '--tls-key', file('alice.key', alice.key)];
  await withCluster({ name: 'console-identity', replicas: 1, flags }, async (cluster) => {
    const grove = await RunningConsole.start(cluster.endpoints(), ...own, '--auth', 'digest:bob:secret');
    try {
      for (const prefix of ['', '/replica/1']) {
        const response = await callConsole(grove.url, `${prefix}/grove.v1.CoordinationService/WhoAmI`);
        const { identities } = response as { readonly identities: readonly { readonly id: string }[] };
        expect(identities.map(({ id }) => id)).toEqual(expect.arrayContaining(['CN=alice', 'bob']));
      }
    } finally {
      expect(await grove.stop()).toBe(0);
    }
  });
  rmSync(directory, { recursive: true });
}, 60_000);
