import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { CuttingProxies } from './cutting-proxies';
import { curatorWorker, kazooWorker, languages, type Programs } from './programs';
import { CriticalSections } from './sections';

const SECTIONS = 200;
const WORK_MS = 5;
const END_MS = 120_000;
const STOPS = 3;
/** The longest expected stall. If a replica hangs, a lock release and the next acquire may each time out on it, after 1.5 s each. */
const STALL_MS = 3_000;
/** Extra time allowed for a busy machine. */
const SLACK_MS = 500;

const found = languages();
const run = found.length === 0 ? describe.skip : describe;

/** Starts two workers per language on the same lock. */
function startAll(sections: CriticalSections, endpoints: readonly string[]): void {
  for (const [, { lockWorker }] of [...found, ...found]) sections.start(lockWorker, endpoints, '/locks/shared', WORK_MS);
}

run(`a lock of 25 lines from generated stubs (${found.map(([name]) => name).join(', ')})`, () => {
  test('keeps mutual exclusion while replicas are killed', async () => {
    await withCluster({ name: 'lock-killed' }, async (cluster) => {
      const sections = new CriticalSections(SECTIONS);
      cluster.closed.addEventListener('abort', () => sections.kill());
      startAll(sections, cluster.endpoints());
      const ended = sections.end(END_MS);
      for (let id = 1; sections.entered < SECTIONS && sections.faults.length === 0; id = (id % 3) + 1) {
        await cluster.kill(id);
        await pause(300);
        cluster.startReplica(id);
        await cluster.waitReady();
        await pause(300);
      }
      await ended;
      expect(sections.faults).toEqual([]);
      expect([sections.late, sections.refused]).toEqual([0, 0]);
    });
  }, 180_000);

  test('stalls for at most 3 s if a replica hangs', async () => {
    await withCluster({ name: 'lock-hangs' }, async (cluster) => {
      const sections = new CriticalSections(SECTIONS);
      cluster.closed.addEventListener('abort', () => sections.kill());
      startAll(sections, cluster.endpoints());
      const ended = sections.end(END_MS);
      for (const id of cluster.ids) {
        const before = sections.entered;
        await until('sections', 20_000, () => sections.entered > before + 10);
        cluster.pause(id);
        await pause(4_000);
        cluster.resume(id);
      }
      await ended;
      expect(sections.faults).toEqual([]);
      expect([sections.late, sections.refused]).toEqual([0, 0]);
      expect(sections.longestGapMs).toBeLessThan(STALL_MS + SLACK_MS);
    });
  }, 180_000);

  test('keeps mutual exclusion if every connection is dropped after 30 to 600 ms', async () => {
    await withCluster({ name: 'lock-cut' }, async (cluster) => {
      const proxies = new CuttingProxies();
      const sections = new CriticalSections(SECTIONS);
      cluster.closed.addEventListener('abort', () => sections.kill());
      startAll(sections, await proxies.before(cluster.endpoints()));
      await sections.end(END_MS);
      proxies.close();
      expect(sections.faults).toEqual([]);
      expect([sections.late, sections.refused]).toEqual([0, 0]);
      expect(proxies.cuts).toBeGreaterThan(20);
    });
  }, 180_000);

  test.each([
    ['kazoo', kazooWorker],
    ['Curator', curatorWorker],
  ])(
    'is shared with %s',
    async (name, prepare) => {
      const foreign = prepare();
      if ('missing' in foreign) {
        process.stderr.write(`left out: ${name} at the same lock; ${foreign.missing}\n`);
        return;
      }
      await withCluster({ name: 'lock-shared', zooKeeper: true }, async (cluster) => {
        const sections = new CriticalSections(SECTIONS);
        cluster.closed.addEventListener('abort', () => sections.kill());
        startAll(sections, cluster.endpoints());
        for (let at = 0; at < 2; at += 1) sections.start(foreign, cluster.zooKeeperEndpoints(), '/locks/shared', WORK_MS);
        await sections.end(END_MS);
        expect(sections.faults).toEqual([]);
        expect([sections.late, sections.refused]).toEqual([0, 0]);
      });
    },
    240_000,
  );

  test('a paused holder loses the lock and detects the loss before its next step', async () => {
    await withCluster({ name: 'lock-stopped', flags: { 'session-timeout-default-ms': 4_000 } }, async (cluster) => {
      const sections = new CriticalSections(60);
      sections.isStrict = false;
      cluster.closed.addEventListener('abort', () => sections.kill());
      startAll(sections, cluster.endpoints());
      const ended = sections.end(END_MS);
      for (let stops = 0; stops < STOPS; stops += 1) {
        const holder = await sections.stopHolder();
        const before = sections.entered;
        // The next worker enters after the lock node expires.
        await until('the next holder', 20_000, () => sections.entered > before + 3);
        holder.kill('SIGCONT');
        await pause(500);
      }
      await ended;
      expect(sections.faults).toEqual([]);
      expect(sections.late + sections.refused).toBeGreaterThanOrEqual(STOPS);
    });
  }, 180_000);
});

run('instances of a service and their leader', () => {
  test('instances in every language discover each other and the leader', async () => {
    await withCluster({ name: 'service', flags: { 'session-timeout-default-ms': 4_000 } }, async (cluster) => {
      const linesByInstance = new Map<string, Map<string, string>>();
      const faults: string[] = [];
      const start = (name: string, { service: { file, args, env } }: Programs) => {
        const child = spawn(file, [...args, cluster.endpoints().join(','), name], {
          env: { ...process.env, ...env },
          stdio: ['pipe', 'pipe', 'pipe'],
        });
        cluster.closed.addEventListener('abort', () => child.kill('SIGKILL'));
        const lines = new Map<string, string>();
        linesByInstance.set(name, lines);
        createInterface({ input: child.stdout }).on('line', (line) => lines.set(line.split(' ')[0] ?? '', line));
        child.stderr.setEncoding('utf8').on('data', (output: string) => faults.push(output));
        return child;
      };
      const untilAllPrint = (firstWord: string, line: string) =>
        until(line, 30_000, () => faults.length > 0 || [...linesByInstance.values()].every((lines) => lines.get(firstWord) === line));
      const all = [...found, ...found];
      const [[, first] = []] = all;
      if (first === undefined) return;
      const leader = start('a', first);
      await untilAllPrint('leader', 'leader a');
      for (const [at, [, programs]] of all.slice(1).entries()) {
        start('bcde'[at] ?? '', programs);
        await untilAllPrint('instances', ['instances', ...linesByInstance.keys()].join(' '));
      }
      leader.kill('SIGKILL');
      linesByInstance.delete('a');
      await untilAllPrint('instances', ['instances', ...linesByInstance.keys()].join(' '));
      const [next = ''] = [...linesByInstance.values()].map((lines) => lines.get('leader') ?? '');
      await until('another leader', 30_000, () =>
        [...linesByInstance.values()].every((lines) => (lines.get('leader') ?? 'leader a') !== 'leader a'),
      );
      expect(next).not.toBe('');
      expect(faults).toEqual([]);
    });
  }, 120_000);
});
