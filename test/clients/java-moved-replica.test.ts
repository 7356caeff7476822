/** The JVM keeps its default DNS cache here, and resolves names from a hosts file of the test. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FaultProxy } from '../cluster/fault-proxy';
import { GroveCluster } from '../cluster/grove-cluster';
import { pause } from '../cluster/until';
import { Driver } from './conformance/driver';
import { QUICK_JVM } from './jvm';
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
    let hasMoved = false;
    const oldAddress = await FaultProxy.start(() => (hasMoved ? undefined : cluster.endpoint(1)), { host: OLD });
    const { port } = oldAddress;
    const newAddress = await FaultProxy.start(cluster.endpoint(1), { host: NEW, port });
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
      // Like a deleted pod, the old address is silent.
      hasMoved = true;
      oldAddress.silence();
      // The name is unknown for a while, which the JVM caches too.
      setAddresses('');
      await pause(3_000);
      setAddresses(`${NEW} grove-0.test\n`);
      await pause(SESSION_TIMEOUT_MS - 2_000);
      expect(await lock.ask('held')).toMatchObject({ held: true });
      await lock.ask('release');
    } finally {
      await driver.end();
      await Promise.all([oldAddress.close(), newAddress.close()]);
      await cluster.close();
    }
  },
);
