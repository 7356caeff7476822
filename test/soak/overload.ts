import { Client, credentials, type ClientDuplexStream } from '@grpc/grpc-js';
import { connect as dial, type Socket } from 'node:net';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { SessionRequestBuilder, encodeOperation } from '@grove/wire';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { processUsage } from '../cluster/server-process';
import { pause, until } from '../cluster/until';
import { Bystander } from './bystander';
import { Crowd } from './crowd';

export interface OverloadOptions {
  readonly sessions: number;
  readonly log: (line: string) => void;
}

const TIMEOUT_MS = 30_000;
/** The default minimum election timeout. A replica whose event loop stalls for longer is considered down. */
const STALL_MS_MAX = 300;
/** The highest write latency allowed for the bystander (a separate session with a light load) while the cluster is overloaded. */
const SMALL_WRITE_MS_MAX = 3_000;
const MIB = 1024 * 1024;
/**
 * The memory growth allowed per replica in each overload scenario. A replica limits the data that it buffers for clients that are not
 * reading. This value is twice that limit, to allow for connection overhead.
 */
const GROWTH_MIB_MAX = 512;
const SLOW_READERS = 100;
const READS_OF_EACH = 64;
const SILENT_CONNECTIONS = 3_000;
const LARGE_BYTES = 1_000_000;

/** A measured value and its limit. */
export interface Finding {
  readonly label: string;
  readonly seen: number;
  readonly limit: number;
  readonly unit: string;
}

interface Stall {
  readonly at: number;
  readonly ms: number;
  readonly waitedMs: number;
}

/** Runs the overload scenarios in sequence against real processes, while a bystander session keeps writing. */
export async function runOverload({ sessions, log }: OverloadOptions): Promise<Finding[]> {
  const stallsOf = (dataDir: string): string => join(dataDir, 'stalls.jsonl');
  const cluster = await GroveCluster.start({
    name: 'overload',
    nodeArgs: ['--require', join(repositoryRoot, 'test', 'cluster', 'loop-stalls.cjs')],
    envOf: (dataDir) => ({ GROVE_TEST_STALLS: stallsOf(dataDir) }),
  });
  const findings: Finding[] = [];
  let small: Bystander | undefined;
  const note = (label: string, seen: number, limit: number, unit: string): void => {
    findings.push({ label, seen, limit, unit });
    log(`${label}: ${seen.toFixed(0)} ${unit} (at most ${limit})`);
  };
  /** Returns the longest event loop stall on any running replica since `sinceMs`, excluding time spent waiting for a CPU. */
  const longestStall = (sinceMs: number): number =>
    Math.max(
      0,
      ...cluster.ids
        .filter((id) => cluster.isRunning(id))
        .flatMap((id) => {
          const file = stallsOf(cluster.dataDirectory(id));
          if (!existsSync(file)) return [];
          const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
          return lines
            .map((line) => JSON.parse(line) as Stall)
            .filter(({ at }) => at >= sinceMs)
            .map(({ ms, waitedMs }) => ms - waitedMs);
        }),
    );
  const resident = (): number[] =>
    cluster.ids.filter((id) => cluster.isRunning(id)).map((id) => (processUsage(cluster.pid(id))?.residentBytes ?? 0) / MIB);
  const growth = (before: readonly number[]): number => Math.max(...resident().map((now, n) => now - (before[n] ?? now)));

  try {
    const leader = await cluster.leader();
    const victim = await cluster.follower();
    const survivors = cluster.ids.filter((id) => id !== victim);
    const client = await connect({ endpoints: [cluster.endpoint(leader)], sessionTimeoutMs: TIMEOUT_MS });
    for (const path of ['/small', '/news', '/large']) await client.create(path, Buffer.alloc(0));
    await client.setData('/large', Buffer.alloc(LARGE_BYTES));
    small = await Bystander.start(cluster.endpoint(leader), '/small');

    const crowd = new Crowd(cluster.endpoints([victim, ...survivors]), TIMEOUT_MS);
    await crowd.open(sessions);
    log(`${sessions} sessions at replica ${victim}; resident ${resident().map(Math.round).join(' ')} MiB`);
    await small.take();

    let began = Date.now();
    await cluster.kill(victim);
    await until('the sessions detect the disconnect', TIMEOUT_MS, () => crowd.connected < sessions / 2);
    note(
      `S59 time for ${sessions} sessions to reconnect after a replica crash`,
      await crowd.allConnected(3 * TIMEOUT_MS),
      TIMEOUT_MS,
      'ms',
    );
    note('S59 sessions that expired', crowd.expired, 0, '');
    note('S59 longest event loop stall on a surviving replica', longestStall(began), STALL_MS_MAX, 'ms');
    note('S59 highest bystander write latency', await small.take(), SMALL_WRITE_MS_MAX, 'ms');

    let notified = 0;
    for (let from = 0; from < sessions; from += 500) {
      const some = crowd.clients.slice(from, from + 500);
      await Promise.all(some.map((one) => one.getData('/news', { watch: () => void (notified += 1) })));
    }
    await small.take();
    let before = resident();
    began = Date.now();
    const changedMs = performance.now();
    await client.setData('/news', Buffer.from('changed'));
    await until(`all ${sessions} watchers are notified`, TIMEOUT_MS, () => notified === sessions);
    note(`time to notify ${sessions} watchers of one change`, performance.now() - changedMs, 10_000, 'ms');
    note('longest event loop stall', longestStall(began), STALL_MS_MAX, 'ms');
    note('highest bystander write latency', await small.take(), SMALL_WRITE_MS_MAX, 'ms');
    note('replica memory growth', growth(before), GROWTH_MIB_MAX, 'MiB');

    before = resident();
    began = Date.now();
    const slow = Array.from({ length: SLOW_READERS }, () => new SlowReader(cluster.endpoint(leader)));
    let peak = 0;
    for (let n = 0; n < 40; n += 1) {
      await pause(100);
      peak = Math.max(peak, growth(before));
    }
    note(`S58 replica memory growth with ${SLOW_READERS} clients that never read`, peak, GROWTH_MIB_MAX, 'MiB');
    note('S58 longest event loop stall', longestStall(began), STALL_MS_MAX, 'ms');
    note('S58 highest bystander write latency', await small.take(), SMALL_WRITE_MS_MAX, 'ms');
    for (const one of slow) one.close();

    before = resident();
    began = Date.now();
    const silent: Socket[] = [];
    const [host = '', port = ''] = cluster.endpoint(leader).split(':');
    for (let n = 0; n < SILENT_CONNECTIONS; n += 1) {
      const socket = dial(Number(port), host);
      socket.on('error', () => undefined);
      if (n % 3 === 0) socket.write(Buffer.alloc(4096, n));
      silent.push(socket);
      if (n % 100 === 99) await pause(5);
    }
    await pause(2_000);
    note(`replica memory growth with ${SILENT_CONNECTIONS} idle or invalid connections`, growth(before), GROWTH_MIB_MAX, 'MiB');
    note('longest event loop stall', longestStall(began), STALL_MS_MAX, 'ms');
    note('highest bystander write latency', await small.take(), SMALL_WRITE_MS_MAX, 'ms');
    for (const socket of silent) socket.destroy();

    note('sessions that expired during the run', crowd.expired, 0, '');
    small.stop();
    await crowd.close();
    await client.close();
    cluster.startReplica(victim);
    await cluster.waitReady([victim]);
    await cluster.waitSameDigest();
  } finally {
    small?.stop();
    await cluster.close();
  }
  return findings;
}

/** A client that sends many requests and never reads the responses. */
class SlowReader {
  private readonly client: Client;
  private readonly stream: ClientDuplexStream<Buffer, Buffer>;

  constructor(endpoint: string) {
    this.client = new Client(endpoint, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
    const identity = (bytes: Buffer): Buffer => bytes;
    this.stream = this.client.makeBidiStreamRequest<Buffer, Buffer>('/grove.v1.CoordinationService/Session', identity, identity);
    this.stream.on('error', () => undefined);
    const request = new SessionRequestBuilder();
    request.open(TIMEOUT_MS, false);
    this.stream.write(Buffer.from(request.take()));
    const read = encodeOperation({ type: 'getData', path: '/large', watch: false });
    for (let id = 1; id <= READS_OF_EACH; id += 1) request.request(id, 0, 0, 0, read);
    this.stream.write(Buffer.from(request.take()));
  }

  close(): void {
    this.stream.cancel();
    this.client.close();
  }
}
