import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, serverInfo } from '@grove/typescript';
import { RunningConsole } from '../../browser/running-console';
import { grove } from '../../cluster/grove-command';
import { repositoryRoot } from '../../cluster/repository';
import { writeCertificates } from '../../cluster/test-certificates';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'grove-client-renewal-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

test('running clients and commands use renewed files, and keep the last valid set during a renewal', async () => {
  const files = writeCertificates(directory, 'CN=old');
  const flags = { 'client-tls-cert': files.cert, 'client-tls-key': files.key, 'client-tls-ca': files.ca };
  const env = { GROVE_CLIENT_TLS_REQUIRE: 'true' };
  const own = writeCertificates(join(directory, 'client'), 'CN=unused');
  const copyToClient = (): void => {
    for (const part of ['ca', 'cert', 'key'] as const)
      writeFileSync(own[part], `\ufeff${readFileSync(files[part], 'utf8').replaceAll('\n', '\r\n')}`, part === 'key' ? 'utf16le' : 'utf8');
  };
  copyToClient();
  const tls = { caFile: own.ca, certFile: own.cert, keyFile: own.key };
  const options = ['--tls-ca', own.ca, '--tls-cert', own.cert, '--tls-key', own.key];

  await withCluster({ name: 'client-renewal', replicas: 1, flags, env }, async (cluster) => {
    const endpoint = cluster.endpoint(1);
    const client = await connect({ endpoints: endpoint, tls, sessionTimeoutMs: 30_000 });
    const stream = client.watchStream('/renewed');
    const watch = spawn(process.execPath, [GROVE, '--endpoints', endpoint, ...options, 'watch', '/renewed']);
    let output = '';
    watch.stdout.on('data', (data) => (output += String(data)));
    const running = await RunningConsole.start([endpoint], ...options);
    try {
      await stream.live();
      await until('the command watches', 20_000, async () => {
        await client.put('/renewed', 'before');
        return output !== '';
      });

      writeFileSync(own.cert, readFileSync(writeCertificates(join(directory, 'other'), 'CN=other').cert));
      await serverInfo(endpoint, { tls });
      expect(await grove([endpoint], ...options.slice(0, 4), '--tls-key', files.key, 'ls', '/')).toMatchObject({
        code: 2,
        err: `grove: --tls-key: ${files.key} does not match --tls-cert: ${own.cert}; use the key that this certificate was issued for\n`,
      });

      // Replace the CA too, so that neither side accepts the other's old certificate.
      await cluster.kill(1);
      writeCertificates(directory, 'CN=new');
      copyToClient();
      cluster.startReplica(1);

      expect(await client.whoAmI()).toContainEqual({ scheme: 'x509', id: 'CN=new' });
      await client.delete('/renewed');
      for await (const { type } of stream) if (type === 'deleted') break;
      await until('the command reports the deletion', 20_000, () => /deleted/i.test(output));
      await client.history.getData('/', client.lastZxid);
      await serverInfo(endpoint, { tls });
      const { origin, hash } = new URL(running.url);
      const headers = { origin, 'content-type': 'application/json', authorization: `Bearer ${hash.slice(1)}` };
      const response = await fetch(`${origin}/grove.v1.CoordinationService/WhoAmI`, { method: 'POST', headers, body: '{}' });
      expect(await response.text()).toContain('CN=new');
    } finally {
      watch.kill('SIGKILL');
      await Promise.all([running.stop(), stream.return(), client.close()]);
    }
  });
}, 60_000);
