/** The JVM keeps its default DNS cache here, and resolves names from a hosts file of the test. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { GroveCluster } from '../cluster/grove-cluster';
import { pause } from '../cluster/until';
import { Driver } from './conformance/driver';
import { QUICK_JVM } from './conformance/java-driver';
import { javaLibrary } from './java-library';

jest.setTimeout(120_000);

/** The default. */
const SESSION_TIMEOUT_MS = 10_000;
const [OLD, NEW] = ['127.0.0.2', '127.0.0.3'];
const library = javaLibrary();

const canRun = 'classPath' in library && spawnSync('unshare', ['-rm', 'true']).status === 0;

(canRun ? test.concurrent : test.skip).each(['system', 'jvm'])(
  "P14 the Java client keeps a lock while its replica's address changes, with the %s resolver (needs a JDK, Maven and unshare)",
  async (resolver) => {
    const cluster = await GroveCluster.start({ name: `java-moved-replica-${resolver}`, replicas: 1 });
    const hosts = join(cluster.directory, 'hosts');
    const setAddresses = (lines: string): void => writeFileSync(hosts, lines);
    const sockets = new Set<Socket>();
    const servers: Server[] = [];
    let hasMoved = false;
    const relay = async (host: string, port: number): Promise<number> => {
      const server = createServer((client) => {
        const replica = connect(Number(cluster.endpoint(1).replace(/.*:/, '')), '127.0.0.1');
        const forward = (from: Socket, to: Socket): void => {
          sockets.add(from.on('error', () => undefined).on('close', () => to.destroy()));
          // Like a deleted pod, the old address is silent.
          from.on('data', (data: Buffer) => (hasMoved && host === OLD) || to.write(data));
        };
        forward(client, replica);
        forward(replica, client);
      });
      servers.push(server);
      await once(server.listen(port, host), 'listening');
      return (server.address() as AddressInfo).port;
    };
    const port = await relay(NEW, await relay(OLD, 0));
    setAddresses(`${OLD} grove-0.test\n`);
    const classPath = 'classPath' in library ? library.classPath : '';
    const options = resolver === 'jvm' ? [`-Djdk.net.hosts.file=${hosts}`] : [];
    // In its own mount namespace, the driver sees these files, and asks no name server.
    const sources = join(cluster.directory, 'nsswitch.conf');
    writeFileSync(sources, 'hosts: files\n');
    const script = 'mount --bind "$0" /etc/hosts && mount --bind "$1" /etc/nsswitch.conf && shift && exec java "$@"';
    const args = ['-rm', 'sh', '-c', script, hosts, sources, ...QUICK_JVM, ...options, '-cp', classPath, 'conformance.Main'];
    const driver = new Driver({ name: 'java', file: 'unshare', args });
    try {
      const client = await driver.connect({ endpoints: [`grove-0.test:${port}`] });
      const lock = await client.open('lock', { path: '/lock' });
      hasMoved = true;
      // The name is unknown for a while, which the JVM caches too.
      setAddresses('');
      await pause(3_000);
      setAddresses(`${NEW} grove-0.test\n`);
      await pause(SESSION_TIMEOUT_MS - 2_000);
      expect(await lock.ask('held')).toMatchObject({ held: true });
      await lock.ask('release');
    } finally {
      await driver.end();
      for (const socket of sockets) socket.destroy();
      for (const server of servers) server.close();
      await cluster.close();
    }
  },
);
