import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createPolicy } from '@grove/typescript';
import { ErrorCode } from '@grove/wire';
import { withCluster } from '../cluster/with-cluster';

const withOpenssl = spawnSync('openssl', ['version']).status === 0 ? test : test.skip;
const directory = mkdtempSync(join(tmpdir(), 'grove-subjects-'));
const file = (name: string): string => join(directory, name);
afterAll(() => rmSync(directory, { recursive: true }));

const spellings = {
  OpenSSL: (name: string) => `emailAddress=a@b,CN=${name}`,
  Java: (name: string) => `1.2.840.113549.1.9.1=#1603614062,CN=${name}`,
};

function issue(name: string, subject: string): void {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', file(`${name}.key`)];
  const signer = name === 'ca' ? [] : ['-CA', file('ca'), '-CAkey', file('ca.key'), '-addext', 'subjectAltName=DNS:localhost'];
  execFileSync('openssl', ['req', '-x509', ...key, ...signer, '-subj', subject, '-out', file(name)], { stdio: 'ignore' });
}

withOpenssl.each(Object.entries(spellings))(
  "--superuser-x509, policy rules, roles and ACLs match a subject in %s's spelling (needs openssl)",
  async (_name, spell) => {
    for (const name of ['ca', 'server']) issue(name, `/CN=${name}`);
    for (const name of ['root', 'ann', 'bob']) issue(name, `/CN=${name}/emailAddress=a@b`);
    const tlsFlags = { 'client-tls-cert': file('server'), 'client-tls-key': file('server.key'), 'client-tls-ca': file('ca') };
    await withCluster({ name: 'subjects', replicas: 1, flags: { ...tlsFlags, 'superuser-x509': spell('root') } }, async (cluster) => {
      const as = (name: string) => {
        const [ca, cert, key] = [readFileSync(file('ca')), readFileSync(file(name)), readFileSync(file(`${name}.key`))];
        return connect({ endpoints: cluster.endpoints(), tls: { ca, cert, key, serverName: 'localhost' } });
      };
      const [root, ann, bob] = await Promise.all([as('root'), as('ann'), as('bob')]);
      const denied = { code: ErrorCode.NOAUTH };
      try {
        await root.create('/acl', '', { acl: [{ rights: 1, identity: { scheme: 'x509', id: spell('ann') } }] });
        await ann.getData('/acl');
        await root.getData('/acl');
        await expect(bob.getData('/acl')).rejects.toMatchObject(denied);

        for (const path of ['/app', '/app/secret', '/team']) await root.create(path, '');
        await createPolicy(root, {
          anonymous: false,
          users: [],
          roles: [
            { name: 'admin', members: [`x509:${spell('root')}`] },
            { name: 'team', members: [`x509:${spell('bob')}`] },
          ],
          rules: [
            { path: '/app', who: `x509:${spell('ann')}`, allow: ['read'] },
            { path: '/app/secret', who: `x509:${spell('ann')}`, deny: ['read'] },
            { path: '/team', who: 'role:team', allow: ['read'] },
          ],
        });
        await ann.getData('/app');
        await bob.getData('/team');
        await expect(ann.getData('/app/secret')).rejects.toMatchObject(denied);
        await expect(bob.getData('/app')).rejects.toMatchObject(denied);
      } finally {
        await Promise.all([root.close(), ann.close(), bob.close()]);
      }
    });
  },
  60_000,
);
