import { rmSync } from 'node:fs';
import { connect } from '@grove/typescript';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { newDataDirectory } from '../../cluster/repository';
import { writeCertificates } from '../../cluster/test-certificates';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { ReleasedFile, releasedProgram } from '../../compat/release';
import { exchange, plain, portOf, waitForPlaintext } from './plaintext-probes';

const WAIT_MS = 20_000;
const directory = newDataDirectory('peer-certificates');
const files = writeCertificates(directory, 'CN=replica');

afterAll(() => rmSync(directory, { recursive: true }));

test('rolling restarts enable peer TLS on a cluster of the previous release, and disable it again, without failing a write', async () => {
  const required = { GROVE_PEER_TLS_CERT: files.cert, GROVE_PEER_TLS_KEY: files.key, GROVE_PEER_TLS_CA: files.ca };
  const optional = { ...required, GROVE_PEER_ALLOW_PLAINTEXT: 'true' };
  let environment: Readonly<Record<string, string>> = {};
  const program = releasedProgram(ReleasedFile.replica);
  await withCluster({ name: 'peer-tls-rollout', program, envOf: () => environment }, async (cluster) => {
    const client = await connect({ endpoints: cluster.endpoints() });
    await client.create('/count', '');
    let writes = 0;
    const stop = new AbortController();
    const load = (async (): Promise<void> => {
      for (; !stop.signal.aborted && !cluster.closed.aborted; writes++) await client.setData('/count', '').then(() => pause(10));
    })();
    load.catch(() => undefined);
    /** Requires progress while each replica is down, which shows that the other two communicate. */
    const roll = async (next: typeof environment): Promise<void> => {
      environment = next;
      for (const id of cluster.ids) {
        await cluster.stopReplica(id);
        const before = writes;
        await Promise.race([load, until(`writes succeed without replica ${id}`, WAIT_MS, () => Promise.resolve(writes > before + 2))]);
        cluster.startReplica(id, REPLICA_PROGRAM);
        await cluster.waitReady();
      }
    };

    await roll(optional);
    await waitForPlaintext(cluster, 'peer', 0);
    expect(cluster.readLog(1)).toContain('connected to a peer in plaintext');
    await roll(required);
    // A plaintext listener would respond to the HTTP/2 preface with a SETTINGS frame, whose type is 4.
    for (const id of cluster.ids) {
      const response = await exchange(plain(portOf(cluster.peerAddress(id))), 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
      expect(response.charCodeAt(3)).not.toBe(4);
    }
    await roll(optional);
    await roll({});

    stop.abort();
    await load;
    expect((await client.exists('/count'))?.version).toBe(writes);
    await client.close();
    await cluster.waitSameDigest();
  });
}, 300_000);
