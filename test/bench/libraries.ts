import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@grove/typescript';
import { pythonWith } from '../clients/python-environment';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { buildGoProgram } from './load/build-go-program';
import { JavaClient } from './load/java-client';
import { cpuMsBetween, treeUsage } from './process-tree';
import { Figures, type Suite, type SuiteContext } from './suite';
import { BASELINE_CHECKOUT } from './targets/grove';

const ROUNDS = 5;
const SECONDS = 1;
const IDLE_SECONDS = 3;
const JIT_WARM_UP_SECONDS = { full: 90, quick: 3 };
const PATH = '/bench';
const PYTHON_PROGRAM = join('test', 'bench', 'load', 'python-client');

const WORKLOADS = [
  { name: 'read, 1,000 in flight', operation: 'read', count: 1_000 },
  { name: 'write, 1,000 in flight', operation: 'write', count: 1_000 },
  { name: 'read, one at a time', operation: 'read', count: 1 },
  { name: 'write, one at a time', operation: 'write', count: 1 },
  { name: '1,000 idle watches', operation: 'watch', count: 1_000 },
  { name: 'lock and release, one at a time', operation: 'lock', count: 1 },
  { name: 'lock hand-over, 8 contenders', operation: 'contend', count: 8 },
  { name: '300 idle locks', operation: 'idle-lock', count: 300 },
] as const;
type Workload = (typeof WORKLOADS)[number];

const isIdle = ({ name }: Workload): boolean => name.includes('idle');
const numbersOf = (line: string): number[] => line.trim().split(' ').map(Number);

type Command = readonly [string, ...string[]];

interface Library {
  readonly name: string;
  /** The ZooKeeper library with which this one is compared. */
  readonly peer?: string;
  /** The same library in GROVE_BENCH_BASELINE. */
  readonly baseline?: string;
  /** The names of the workloads that it runs contain one of these texts. */
  readonly workloads: readonly string[];
  readonly usesZooKeeperPort?: boolean;
  /** The command, to which the workload's arguments are appended, and then `last`. A JVM keeps running between measurements. */
  readonly command: Command | JavaClient;
  readonly last?: string;
  readonly checkout?: string;
}

/** Each library runs in one process, with one client at the leader and its default settings. */
export const librariesSuite: Suite = {
  summary: 'the Python, Go and Java clients, compared with kazoo, go-zookeeper, Curator and GROVE_BENCH_BASELINE',
  targets: ['grove'],
  async run(context) {
    const figures = new Figures('libraries', context.log);
    const libraries = [...pythonLibraries(context.log), ...goLibraries(context.log)];
    const cluster = await GroveCluster.start({ name: 'bench-libraries', zooKeeper: true });
    try {
      libraries.push(...javaLibraries(context));
      const client = await connect({ endpoints: cluster.endpoints() });
      await client.create(PATH, new Uint8Array(100)).finally(() => client.close());
      const pids = cluster.ids.map((id) => cluster.pid(id));
      const run = async (library: Library, workload: Workload): Promise<number[]> => {
        const { operation, count } = workload;
        const leader = await cluster.leader();
        const endpoint = (library.usesZooKeeperPort === true ? cluster.zooKeeperEndpoints() : cluster.endpoints())[leader - 1] ?? '';
        const seconds = isIdle(workload) ? IDLE_SECONDS : (context.seconds ?? SECONDS);
        if (library.command instanceof JavaClient) {
          const before = pids.map(treeUsage);
          const [rate = NaN, clientCpu = NaN] = numbersOf(await library.command.measure(endpoint, operation, seconds, PATH));
          const serverMs = before.reduce((sum, usage, at) => sum + cpuMsBetween(usage, treeUsage(pids[at] ?? 0)), 0);
          return [rate, clientCpu, (serverMs * 1_000) / (rate * seconds)];
        }
        const [file, ...first] = library.command;
        const args = [...first, endpoint, operation, count, seconds, PATH, ...(library.last === undefined ? [] : [library.last])];
        const PYTHONPATH = join(library.checkout ?? repositoryRoot, 'packages', 'python', 'src');
        const options = { env: { ...process.env, PYTHONPATH, PYTHONDONTWRITEBYTECODE: '1' }, signal: context.signal };
        return numbersOf((await promisify(execFile)(file, args.map(String), options)).stdout);
      };
      for (const workload of WORKLOADS.filter(({ name }) => name.includes(context.only))) {
        const isJavaOnly = workload.operation === 'contend';
        const own = libraries.filter(
          ({ workloads, command }) =>
            workloads.some((text) => workload.name.includes(text)) && (!isJavaOnly || command instanceof JavaClient),
        );
        // The first round warms up the replicas and the JVMs.
        for (let round = isIdle(workload) ? 0 : -1; round < (context.rounds ?? (context.quick ? 1 : ROUNDS)); round++) {
          const results = new Map<string, number[]>();
          // The order alternates, so that a drift in the machine's speed favours no library.
          for (const library of round % 2 === 0 ? own : own.toReversed()) results.set(library.name, await run(library, workload));
          if (round >= 0) for (const library of own) record(figures, workload, library, results);
        }
      }
    } finally {
      for (const { command } of libraries) if (command instanceof JavaClient) command.close();
      await cluster.close();
    }
    return figures.rows();
  },
};

function record(
  figures: Figures,
  workload: Workload,
  { name, peer, baseline }: Library,
  results: ReadonlyMap<string, readonly number[]>,
): void {
  const [first = NaN, second = NaN, serverCpu = NaN] = results.get(name) ?? [];
  const [peerFirst, peerSecond = NaN, peerServerCpu] = results.get(peer ?? '') ?? [];
  const [baselineFirst] = results.get(baseline ?? '') ?? [];
  const note = (metric: string, unit: string, value: number): void => figures.record(workload.name, name, metric, unit, value);
  if (!Number.isNaN(serverCpu)) note('server cpu', 'us/op', serverCpu);
  if (peerServerCpu !== undefined) note('server cpu / peer', 'x', serverCpu / peerServerCpu);
  if (isIdle(workload)) {
    note('client cpu', '% of a core', first);
    note('threads', '', second);
  } else if (workload.count === 1) {
    note('latency', 'us', 1e6 / first);
    note('client cpu', 'us/op', second);
    if (peerFirst !== undefined) note('latency / peer', 'x', peerFirst / first);
    if (baselineFirst !== undefined) note('latency / baseline', 'x', baselineFirst / first);
  } else {
    note('throughput', 'op/s', first);
    note('client cpu', 'us/op', second);
    if (peerFirst === undefined) return;
    note('throughput / peer', 'x', first / peerFirst);
    note('client cpu / peer', 'x', second / peerSecond);
  }
}

function pythonLibraries(log: (line: string) => void): Library[] {
  const found = pythonWith(join(repositoryRoot, PYTHON_PROGRAM, 'requirements.txt'));
  if ('missing' in found) {
    log(`Python: SKIPPED: ${found.missing}`);
    return [];
  }
  const commandIn = (checkout: string): Command => [found.python, resolve(checkout, PYTHON_PROGRAM, 'main.py')];
  const [command, peers] = [commandIn(repositoryRoot), { peer: 'kazoo', baseline: 'Python baseline' }] as const;
  return [
    { name: 'Python', ...peers, workloads: [''], command, last: 'blocking' },
    { name: 'asyncio', ...peers, workloads: ['in flight'], command, last: 'asyncio' },
    { name: 'kazoo', workloads: ['in flight', 'at a time', 'idle locks'], usesZooKeeperPort: true, command, last: 'kazoo' },
    ...(BASELINE_CHECKOUT === ''
      ? []
      : [
          {
            name: 'Python baseline',
            workloads: ['read, one at a time'],
            command: commandIn(BASELINE_CHECKOUT),
            checkout: BASELINE_CHECKOUT,
          },
        ]),
  ];
}

function goLibraries(log: (line: string) => void): Library[] {
  const built = buildGoProgram('load/go-client');
  if ('missing' in built) {
    log(`Go: SKIPPED: ${built.missing}`);
    return [];
  }
  const [command, peers] = [[built.program], { peer: 'go-zookeeper', baseline: 'Go baseline' }] as const;
  const baseline = BASELINE_CHECKOUT === '' ? null : buildGoProgram('load/go-client', BASELINE_CHECKOUT);
  if (baseline !== null && 'missing' in baseline) log(`Go baseline: SKIPPED: ${baseline.missing}`);
  return [
    { name: 'Go', ...peers, workloads: [''], command, last: 'goroutines' },
    { name: 'Go pipeline', ...peers, workloads: ['in flight'], command, last: 'pipeline' },
    { name: 'go-zookeeper', workloads: ['in flight', 'at a time', 'idle locks'], usesZooKeeperPort: true, command, last: 'go-zookeeper' },
    ...(baseline !== null && 'program' in baseline
      ? [{ name: 'Go baseline', workloads: ['read, one at a time'], command: [baseline.program] as const }]
      : []),
  ];
}

function javaLibraries({ log, quick, signal }: SuiteContext): Library[] {
  const libraries = [
    { main: 'GroveLoad', name: 'Java', peer: 'Curator' },
    { main: 'CuratorLoad', name: 'Curator', usesZooKeeperPort: true },
  ] as const;
  return libraries.flatMap(({ main, ...library }) => {
    const command = JavaClient.start(main, JIT_WARM_UP_SECONDS[quick ? 'quick' : 'full'], signal);
    if (command instanceof JavaClient) return [{ ...library, workloads: ['at a time', 'hand-over'], command }];
    log(`${library.name}: SKIPPED: ${command.missing}`);
    return [];
  });
}
