import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { withCluster } from '../cluster/with-cluster';

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Calls WhoAmI over HTTP/1.1. */
async function whoAmI(endpoint: string, token: string): Promise<{ status: number | undefined; body: string }> {
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
  const sent = request(`http://${endpoint}/grove.v1.CoordinationService/WhoAmI`, { method: 'POST', headers, agent: false }).end('{}');
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, body: await text(response) };
}

test('a replica fetches keys through HTTPS_PROXY, accepts a 20 KB token, and keeps the keys across a restart during an outage', async () => {
  const authority = new TestAuthority('CN=issuer CA');
  const files = writeTempFiles({ ca: authority.cert });
  const { cert, key } = authority.issue('CN=issuer', authority.cert, {}, ['127.0.0.1']);
  let isDown = false;
  const issuer = createTlsServer({ cert, key }, ({ url: path }, response) => {
    response.statusCode = isDown ? 503 : 200;
    response.end(path === '/keys' ? signer.keySet : JSON.stringify({ issuer: url, jwks_uri: `${url}/keys` }));
  });
  const issuerPort = await listen(issuer);
  const url = `https://127.0.0.1:${issuerPort}`;
  let signer = new TestSigner(url);

  const tunnels = new Set<string>();
  const proxy = createServer().on('connect', ({ url: target, headers }, socket) => {
    tunnels.add(`${target} ${headers['proxy-authorization']}`);
    const upstream = connect(issuerPort, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
    socket.on('error', () => upstream.destroy()).pipe(upstream);
    upstream.on('error', () => socket.destroy()).pipe(socket);
  });
  const HTTPS_PROXY = `http://ann:secret@127.0.0.1:${await listen(proxy)}`;
  const env = { NODE_EXTRA_CA_CERTS: files.file('ca'), HTTPS_PROXY, https_proxy: '', NO_PROXY: '', no_proxy: '' };

  await withCluster({ name: 'issuer-network', replicas: 1, flags: { 'token-issuer': url }, env }, async (cluster) => {
    const restart = async (): Promise<void> => {
      await cluster.kill(1);
      cluster.startReplica(1);
      await cluster.waitReady();
    };
    const call = (token: string) => whoAmI(cluster.endpoint(1), token);
    const accepted = { status: 200, body: expect.stringContaining('"ann"') as string };
    const token = signer.token({ sub: 'ann', padding: 'x'.repeat(15_000) });
    expect(token.length).toBeGreaterThan(20_000);
    expect(await call(token)).toEqual(accepted);
    expect([...tunnels]).toEqual([`127.0.0.1:${issuerPort} Basic ${btoa('ann:secret')}`]);

    isDown = true;
    await restart();
    expect(await call(token)).toEqual(accepted);

    // When the issuer is reachable, the replica replaces its saved keys with the issuer's current keys. This restart also bypasses the
    // proxy, through NO_PROXY.
    isDown = false;
    signer = new TestSigner(url);
    env.NO_PROXY = 'example.org, 127.0.0.0/8';
    await restart();
    tunnels.clear();
    expect((await call(token)).status).toBe(401);
    expect(await call(signer.token({ sub: 'ann' }))).toEqual(accepted);
    expect(tunnels.size).toBe(0);

    isDown = true;
    writeFileSync(join(cluster.dataDirectory(1), 'issuer-keys-oidc.json'), '{"keys":');
    await restart();
    expect((await call(signer.token({ sub: 'ann' }))).status).not.toBe(200);
  }).finally(() => {
    issuer.close();
    proxy.close();
    files.remove();
  });
}, 60_000);
