/** Runs three copies of the packaged example of docs/guides/spring-boot.md through faults. The tests continue one history. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { ServerProcess } from '../../cluster/server-process';
import { pause, until } from '../../cluster/until';
import { SPRING_EXAMPLE } from '../conformance/java-driver';
import { guideBlock } from '../guide-blocks';
import { javaLibrary } from '../java-library';
import { QUICK_JVM } from '../jvm';
import { injectFaults } from './replica-faults';
import { WAIT_MS } from './scheduler-fleet';

jest.setTimeout(300_000);

interface Copy {
  readonly process: ServerProcess;
  /** Returns the first group of each match in the copy's output. */
  find(pattern: RegExp): string[];
}

const LEADING = /Leading \S+ with fencing token (\d+)$/gm;
const termOf = (order: string): number => Number(/ in term (\d+)$/.exec(order)?.[1]);

test('the guide shows the example, which has at most 60 lines', () => {
  const read = (file: string): string => readFileSync(join(repositoryRoot, SPRING_EXAMPLE, 'src', 'main', file), 'utf8');
  const [program, properties] = [read('java/example/Reports.java'), read('resources/application.properties')];
  expect(program).toContain(guideBlock('spring-boot.md', 'Example', 'java'));
  expect(guideBlock('spring-boot.md', 'Example', 'properties')).toBe(properties);
  expect((program + properties).trimEnd().split('\n').length).toBeLessThanOrEqual(60);
});

const library = javaLibrary();
const jar = 'springExample' in library ? library.springExample : '';

(jar !== '' ? describe : describe.skip)('three copies of the Spring Boot example (needs a JDK and Maven)', () => {
  let cluster: GroveCluster;
  let client: GroveClient;
  const copies: Copy[] = [];
  /** The orders in the sequence in which the cluster has accepted them. */
  const orders: string[] = [];

  const terms = (): number[] => copies.flatMap((copy) => copy.find(LEADING).map(Number)).sort((a, b) => a - b);

  /** Waits for another order of the term with this number, from 1, and returns its leader. There must be no later term. */
  async function leaderOfTerm(number: number): Promise<Copy> {
    const before = orders.length;
    await until(`term ${number} orders a report`, WAIT_MS, () =>
      orders.slice(before).some((order) => termOf(order) >= (terms()[number - 1] ?? Infinity)),
    );
    expect(terms()).toHaveLength(number);
    return copies.find((copy) => copy.find(LEADING).includes(String(terms().at(-1)))) as Copy;
  }

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'spring-example' });
    client = await connect({ endpoints: cluster.endpoints() });
    await client.put('/config/reports/report/interval', '100ms', { parents: true });
    await client.addWatch('/queues/reports/entries', (event) => orders.push(event.text ?? ''), {
      recursive: true,
      types: ['created'],
      withData: true,
    });
    for (const name of ['a', 'b', 'c']) {
      const logFile = join(cluster.directory, `${name}.log`);
      const env = { GROVE_ENDPOINTS: cluster.endpoints().join(',') };
      copies.push({
        process: new ServerProcess({ name, file: 'java', args: [...QUICK_JVM, '-jar', jar], env, logFile }),
        find: (pattern) => [...readFileSync(logFile, 'utf8').matchAll(pattern)].map(([, group = '']) => group),
      });
    }
    await until('all copies have started', 2 * WAIT_MS, () => copies.every((copy) => copy.find(/(Started) Reports/g).length > 0));
  });

  afterAll(async () => {
    await Promise.all(copies.map(({ process }) => process.stop('SIGKILL', WAIT_MS)));
    await client.close();
    await cluster.close();
  });

  test('keep their leader while replicas freeze, crash and restart, and while it pauses briefly', async () => {
    const leader = await leaderOfTerm(1);
    await injectFaults(cluster, [
      { action: 'freeze', role: 'leader', ms: 2_000 },
      { action: 'kill', role: 'leader', ms: 0 },
    ]);
    for (const id of cluster.ids) {
      await cluster.stopReplica(id);
      cluster.startReplica(id);
      await cluster.waitReady();
    }
    await leaderOfTerm(1);
    leader.process.signal('SIGSTOP');
    await pause(1_000);
    leader.process.signal('SIGCONT');
    await leaderOfTerm(1);
    expect(copies.flatMap((copy) => copy.find(/(No longer leading)/g))).toEqual([]);
  });

  test('follow the configuration', async () => {
    expect(orders.at(-1)).toMatch(/^Sales at /);
    await client.put('/config/reports/report/title', 'Costs');
    await until('the title changes', WAIT_MS, () => orders.at(-1)?.startsWith('Costs at '));
  });

  test('replace a leader that freezes, is killed or shuts down, once each', async () => {
    const frozen = await leaderOfTerm(1);
    frozen.process.signal('SIGSTOP');
    const killed = await leaderOfTerm(2);
    frozen.process.signal('SIGCONT');
    await until('the frozen leader steps down', WAIT_MS, () => frozen.find(/(No longer leading)/g).length > 0);
    await leaderOfTerm(2);

    await killed.process.stop('SIGKILL', WAIT_MS);
    const stopped = await leaderOfTerm(3);
    const errors = stopped.find(/(ERROR.*)/g);
    await stopped.process.stop('SIGTERM', WAIT_MS);
    await client.sync();
    expect((await client.exists('/elections/reports'))?.numChildren).toBe(1);
    expect(stopped.find(/(ERROR.*)/g)).toEqual(errors);
    await leaderOfTerm(4);
  });

  test('have no overlapping terms, and write each report exactly once', async () => {
    const acknowledged = copies.flatMap((copy) => copy.find(/^ordered (.*)\n/gm));
    await until('the watch has reported all orders', WAIT_MS, () => acknowledged.every((order) => orders.includes(order)));
    const accepted = orders.filter((order) => order !== '');
    const tokens = accepted.map(termOf);
    expect(tokens).toEqual(tokens.toSorted((a, b) => a - b));
    expect([...new Set(tokens)]).toEqual(terms());

    const reports = await until('all reports are written', WAIT_MS, async () => {
      const written = (await client.getSubtree('/reports')).nodes.map((node) => node.text);
      return accepted.every((order) => written.includes(order)) ? written : undefined;
    });
    expect(reports.filter((report, index) => reports.indexOf(report) !== index)).toEqual([]);
  });
});
