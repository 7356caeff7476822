import { readFileSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { connect } from '@grove/typescript';
import { freePorts } from '../../cluster/ports';
import { newDataDirectory } from '../../cluster/repository';
import { writeCertificates } from '../../cluster/test-certificates';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { exchange, metric, plain, portOf, refusals, waitForPlaintext } from './plaintext-probes';

const directory = newDataDirectory('tls-transition');
const files = writeCertificates(directory, 'CN=alice');
const tls = { ca: readFileSync(files.ca), cert: readFileSync(files.cert), key: readFileSync(files.key) };

afterAll(() => rmSync(directory, { recursive: true }));

const secure = (port: number): Socket => connectTls({ port, host: '127.0.0.1', ...tls });

test.each([0, 1])(
  'plaintext and TLS clients share the client port and the ZooKeeper port, with %i workers',
  async (workers) => {
    const [tlsPort = 0] = await freePorts(1);
    const flags = {
      'client-workers': workers,
      'client-tls-cert': files.cert,
      'client-tls-key': files.key,
      'client-tls-ca': files.ca,
      'zookeeper-tls-port': tlsPort,
      'four-letter-words': 'conf',
    };
    const env = { GROVE_CLIENT_TLS_REQUIRE: 'true', GROVE_CLIENT_ALLOW_PLAINTEXT: 'true', GROVE_ZOOKEEPER_ALLOW_PLAINTEXT: 'true' };
    await withCluster({ name: 'mixed-clients', replicas: 1, zooKeeper: true, flags, env }, async (cluster) => {
      const endpoints = cluster.endpoints();
      const moved = await connect({ endpoints, tls });
      const unmoved = await connect({ endpoints });
      await moved.create('/alice', 'secret', { acl: [{ rights: 31, identity: { scheme: 'x509', id: 'CN=alice' } }] });
      await unmoved.create('/open', 'shared');
      expect(Buffer.from((await moved.getData('/alice')).data).toString()).toBe('secret');
      await expect(unmoved.getData('/alice')).rejects.toThrow('NOAUTH');
      await waitForPlaintext(cluster, 'client', 1);
      await unmoved.close();
      await waitForPlaintext(cluster, 'client', 0);
      await moved.close();

      // The protection against DNS rebinding applies to each plaintext connection.
      const clientPort = portOf(cluster.endpoint(1));
      const get = (host: string): string =>
        `GET /v1/nodes/open HTTP/1.1\r\nHost: ${host}\r\nAccept-Encoding: gzip, deflate\r\nConnection: close\r\n\r\n`;
      expect(await exchange(plain(clientPort), get('127.0.0.1'))).toContain('shared');
      expect(await exchange(plain(clientPort), get('grove.example'))).toContain('--allowed-hosts');
      expect(await exchange(secure(clientPort), get('grove.example'))).toContain('shared');

      const port = portOf(cluster.zooKeeperEndpoints()[0]);
      for (const socket of [plain(port), secure(port), secure(tlsPort)]) {
        expect(await exchange(socket, 'conf')).toContain(`clientPort=${port}\nsecureClientPort=${tlsPort}\n`);
      }
      expect(await exchange(plain(tlsPort), 'conf')).not.toContain('clientPort');
      expect(await metric(cluster, 1, 'grove_plaintext_connections_accepted_total{port="zookeeper"}')).toBe(1);
      expect(cluster.readLog(1)).toMatch(/"warn".*without TLS and without a certificate \(--client-allow-plaintext, --zookeeper-allow/);
      expect(cluster.readLog(1)).toMatch(/"port":"client","from":"127\.0\.0\.1"/);

      const withoutCertificate = (to: number): Socket => connectTls({ port: to, host: '127.0.0.1', ca: tls.ca });
      for (const [name, reason, dial, to] of [
        ['client', 'tls_handshake', withoutCertificate, clientPort],
        ['client', 'protocol', plain, clientPort],
        ['zookeeper', 'tls_handshake', withoutCertificate, port],
        ['zookeeper', 'protocol', plain, port],
        ['peer', 'protocol', plain, portOf(cluster.peerAddress(1))],
      ] as const) {
        expect(await refusals(cluster, name, reason)).toBe(0);
        await exchange(dial(to), 'another protocol');
        await until(`the ${name} port counts ${reason}`, 5_000, async () => (await refusals(cluster, name, reason)) === 1);
      }
      expect(await metric(cluster, 1, 'grove_zookeeper_connections_refused_total{reason="tls_handshake"}')).toBe(2);
    });
  },
  60_000,
);
