import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { FakeS3 } from '@grove/backup/internal/continuous/storage/fake-s3.testkit';
import { S3Server } from '../cluster/s3-server';
import type { CertificateFiles } from '../cluster/test-certificates';

/** A token issuer behind an HTTPS proxy, a trace collector and an S3 bucket, all on loopback and in the test's process. */
export interface ExternalServices {
  /** The variables that point `grove` and `grove-replica` to the services. */
  readonly env: Readonly<Record<string, string>>;
  /** Additional variables for a replica, which reaches the issuer through the proxy. */
  readonly proxyEnv: Readonly<Record<string, string>>;
  /** The bodies that the trace collector has received. */
  readonly traces: readonly string[];
  /** The number of connections that the proxy has forwarded to the issuer. */
  tunnels(): number;
  token(subject: string): string;
  close(): void;
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

export async function startExternalServices({ ca, cert, key }: CertificateFiles): Promise<ExternalServices> {
  const issuer = createTlsServer({ cert: readFileSync(cert), key: readFileSync(key) }, ({ url }, response) => {
    response.end(url === '/keys' ? signer.keySet : JSON.stringify({ issuer: issuerUrl, jwks_uri: `${issuerUrl}/keys` }));
  });
  const issuerPort = await listen(issuer);
  const issuerUrl = `https://127.0.0.1:${issuerPort}`;
  const signer = new TestSigner(issuerUrl);

  let tunnels = 0;
  const proxy = createServer().on('connect', (_request, socket) => {
    tunnels += 1;
    const upstream = connect(issuerPort, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
    socket.on('error', () => upstream.destroy()).pipe(upstream);
    upstream.on('error', () => socket.destroy()).pipe(socket);
  });

  const traces: string[] = [];
  const collector = createServer((request, response) => {
    // The replica may be killed in the middle of a request.
    text(request).then(
      (body) => response.end('{}', () => traces.push(body)),
      () => undefined,
    );
  });

  const s3 = await FakeS3.start();
  s3.accessKey = S3Server.environment.AWS_ACCESS_KEY_ID;
  return {
    env: {
      ...S3Server.environment,
      GROVE_BACKUP_S3_ENDPOINT: s3.endpoint,
      GROVE_OTLP_ENDPOINT: `http://127.0.0.1:${await listen(collector)}`,
      GROVE_TOKEN_ISSUER: issuerUrl,
    },
    proxyEnv: {
      NODE_EXTRA_CA_CERTS: ca,
      https_proxy: `http://127.0.0.1:${await listen(proxy)}`,
      no_proxy: `127.0.0.1:${new URL(s3.endpoint).port}`,
      NO_PROXY: '',
    },
    traces,
    tunnels: () => tunnels,
    token: (sub) => signer.token({ sub }),
    close: () => {
      for (const server of [issuer, proxy, collector]) server.close().closeAllConnections();
      s3.close();
    },
  };
}
