import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { until } from '../cluster/until';
import { fetchedZooKeeper } from '../cluster/zookeeper-jars';
import { ClientNetwork } from './conformance/client-network';
import { guideBlock } from './guide-blocks';

jest.setTimeout(300_000);

const run = promisify(execFile);
const EXAMPLE = join(repositoryRoot, 'docs', 'examples', 'java');
const hasJava = ['javac', 'mvn'].every((command) => spawnSync(command, ['-version']).status === 0);

(hasJava ? describe : describe.skip)('the Java guide (needs a JDK and Maven)', () => {
  let cluster: GroveCluster;
  let client: GroveClient;
  let classPath: string;

  beforeAll(async () => {
    // The download blocks the event loop, so it must finish before a session is opened.
    const jars = fetchedZooKeeper();
    if ('missing' in jars) throw new Error(jars.missing);
    ({ classPath } = jars);
    cluster = await GroveCluster.start({ name: 'java', zooKeeper: true });
    client = await connect({ endpoints: cluster.endpoints() });
  });

  afterAll(async () => {
    await client.close();
    await cluster.close();
  });

  test('the Curator example writes under a lock', async () => {
    const source = join(cluster.directory, 'Report.java');
    writeFileSync(source, guideBlock('java.md', 'Curator', 'java'));
    const { stdout } = await run('java', ['-cp', classPath, source, cluster.zooKeeperEndpoints().join(',')]);
    expect(stdout).toMatch(/^fencing token [1-9]\d*\n$/);
    expect(Buffer.from((await client.getData('/report', { consistency: 'linearizable' })).data).toString()).toBe('ready');
    expect((await client.exists('/locks/report'))?.numChildren ?? 0).toBe(0);
  });

  describe('the gRPC example', () => {
    const increment = (endpoints: readonly string[], path: string): Promise<{ stdout: string }> =>
      run('java', ['-cp', 'target/classes:target/dependency/*', 'example.Counter', path], {
        cwd: EXAMPLE,
        env: { ...process.env, GROVE_ENDPOINTS: endpoints.join(',') },
      });

    test('builds and runs with the documented commands', async () => {
      const commands = guideBlock('grpc.md', 'Java', 'sh').replace(/127\.0\.0\.1:7411\S*/, cluster.endpoints().join(','));
      const { stdout } = await run('bash', ['-ec', commands], { cwd: repositoryRoot });
      expect(stdout).toMatch(/1\n$/);
    });

    test('fails over, and counts once if the response to its write is lost', async () => {
      await client.create('/lost', '7000000');
      const network = await ClientNetwork.start(cluster.endpoints());
      try {
        await client.sync();
        const sent = network.loseResponseTo('7000001');
        const result = increment(network.endpoints, '/lost');
        await Promise.race([sent, result]);
        await until('the write is applied', 10_000, async () => (await client.exists('/lost'))?.version === 1);
        network.cut();
        expect((await result).stdout).toBe('7000001\n');
        expect(await client.exists('/lost', { consistency: 'linearizable' })).toMatchObject({ version: 1 });
      } finally {
        network.close();
      }
    });

    test("reports Grove's error name", async () => {
      await expect(increment(cluster.endpoints(), '/missing/counter')).rejects.toMatchObject({
        code: 1,
        stderr: expect.stringContaining('cannot increment /missing/counter: NONODE') as unknown,
      });
    });
  });
});
