import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { connect, type GroveClient, type SessionWatchEvent } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { ServerProcess } from '../../cluster/server-process';
import { until } from '../../cluster/until';
import { ClientNetwork } from '../conformance/client-network';
import type { SchedulerProgram } from './scheduler-programs';

export const WAIT_MS = 60_000;

export interface Scheduler {
  readonly program: SchedulerProgram;
  readonly process: ServerProcess;
  readonly network: ClientNetwork;
  /** Sets the listener for the bytes that the scheduler sends. */
  onSend(listener: (bytes: Buffer) => void): void;
  /** Returns the lines of standard output and standard error so far. */
  lines(): string[];
  /** Waits for a line that starts with `prefix`. */
  prints(prefix: string): Promise<string>;
}

/** Example schedulers that share a chroot, and a client that submits their jobs and records every change. */
export class SchedulerFleet {
  readonly submitted: string[] = [];
  readonly schedulers: Scheduler[] = [];
  /** The changes of assignments, by job. Lookups must be fast, because this process also relays the schedulers' connections. */
  private readonly changes = new Map<string, { readonly type: SessionWatchEvent['type']; readonly worker: string }[]>();

  private constructor(
    private readonly cluster: GroveCluster,
    private readonly root: string,
    readonly client: GroveClient,
  ) {}

  static async create(cluster: GroveCluster, root: string): Promise<SchedulerFleet> {
    const client = await connect({ endpoints: cluster.endpoints(), chroot: root });
    const fleet = new SchedulerFleet(cluster, root, client);
    await client.create('/scheduler', '', { parents: true });
    await client.addWatch('/scheduler', (event) => fleet.record(event), { recursive: true });
    return fleet;
  }

  /** Starts a scheduler, and waits until it has registered and joined the election. */
  async start(program: SchedulerProgram, name: string): Promise<Scheduler> {
    const { cluster } = this;
    const network = await ClientNetwork.start(cluster.endpoints());
    let listener: ((bytes: Buffer) => void) | undefined;
    network.tap = () => (bytes) => listener?.(bytes);
    const logFile = join(cluster.directory, `${basename(this.root)}-${name}.log`);
    const env = { ...program.env, GROVE_ENDPOINTS: `${network.endpoints.join(',')}${this.root}` };
    const process = new ServerProcess({ name, file: program.file, args: [...program.args, name], env, logFile });
    const lines = (): string[] => readFileSync(logFile, 'utf8').split('\n').slice(0, -1);
    const prints = (prefix: string): Promise<string> =>
      until(`${logFile} has "${prefix}"`, WAIT_MS, () => lines().find((line) => line.startsWith(prefix)));
    const scheduler: Scheduler = { program, process, network, lines, prints, onSend: (next) => (listener = next) };
    this.schedulers.push(scheduler);
    await prints(`registered as worker ${name}`);
    await until(`${name} is a candidate`, WAIT_MS, async () => (await this.members('leader')).has(name));
    return scheduler;
  }

  /** Returns the paths of the candidates or of the registered workers, by name. */
  async members(directory: 'leader' | 'workers'): Promise<Map<string, string>> {
    await this.client.sync();
    const path = `/scheduler/${directory}`;
    if ((await this.client.exists(path)) === null) return new Map();
    const { nodes } = await this.client.getSubtree(path);
    return new Map(nodes.filter((node) => node.path !== path).map((node) => [node.text, node.path]));
  }

  async drain(...names: string[]): Promise<void> {
    await this.client.put('/scheduler/config/drained', names.join(','), { parents: true });
  }

  /** Submits a job, and returns its ID. */
  async submit(data = 'work'): Promise<string> {
    const { path } = await this.client.create('/scheduler/jobs/job-', data, { parents: true, sequential: true });
    this.submitted.push(basename(path));
    return basename(path);
  }

  /** Submits jobs, waits until they have run, and returns the sorted names of the workers that received any. */
  async run(count: number): Promise<string[]> {
    const ids = await Promise.all(Array.from({ length: count }, () => this.submit()));
    await this.finished(ids);
    return [...new Set(ids.flatMap((id) => this.workersOf(id)))].sort();
  }

  async finished(ids: readonly string[]): Promise<void> {
    await until(`the jobs of ${this.root} have run`, WAIT_MS, () => ids.every((id) => this.workersOf(id, 'deleted').length > 0));
  }

  /** Returns the worker of each assignment of a job that has been created, or deleted. */
  workersOf(id: string, type: 'created' | 'deleted' = 'created'): string[] {
    return (this.changes.get(id) ?? []).filter((change) => change.type === type).map(({ worker }) => worker);
  }

  private record({ type, path }: SessionWatchEvent): void {
    const [, , directory, worker = '', job] = path.split('/');
    if (directory === 'assigned' && job !== undefined) this.changes.set(job, [...(this.changes.get(job) ?? []), { type, worker }]);
  }

  async close(): Promise<void> {
    for (const { process, network } of this.schedulers) {
      await process.stop('SIGKILL', WAIT_MS);
      network.close();
    }
    await this.client.close();
  }
}
