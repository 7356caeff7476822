import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { unregisterProcess, registerProcess } from '../cluster/reaper';
import { until } from '../cluster/until';
import { Holds } from './holds';
import { keyOf, type Link, type Network } from './network';

/** The IP address of all clients. */
export const CLIENTS_ADDRESS = '10.213.8.254';
const UNUSED_MAC = '02:00:00:00:00:ff';
const START_MS = 10_000;

function address(id: number): string {
  return `10.213.8.${id}`;
}

function macAddress(id: number): string {
  return `02:00:00:00:00:0${id}`;
}

function tokenBucket(kilobits: number, latencyMs: number): string[] {
  return ['tbf', 'rate', `${kilobits}kbit`, 'burst', '4kb', 'latency', `${latencyMs}ms`];
}

function run(command: string, ...args: readonly string[]): void {
  const { status, stderr } = spawnSync(command, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr}`);
}

/**
 * Runs each replica in its own network namespace, connected to the clients through a bridge. A link is cut by sending its packets to an
 * unused MAC address, so they are dropped without a reset or an error. A cut can affect one direction or both.
 */
export class ReplicaNetwork implements Network {
  private readonly cuts = new Holds<string>((key, isCut) => {
    const [from = 0, to = 0] = key.split('>').map(Number);
    this.neighbour(from, to, isCut ? UNUSED_MAC : macAddress(to));
  });

  private constructor(private readonly holders: ReadonlyMap<number, ChildProcess>) {}

  static async make(ids: readonly number[]): Promise<ReplicaNetwork> {
    run('ip', 'link', 'set', 'lo', 'up');
    run('ip', 'link', 'add', 'hub', 'type', 'bridge');
    run('ip', 'address', 'add', `${CLIENTS_ADDRESS}/24`, 'dev', 'hub');
    run('ip', 'link', 'set', 'hub', 'up');
    const holders = new Map<number, ChildProcess>();
    for (const id of ids) {
      // Start a child process that keeps the namespace alive. It exits when its standard input closes at the end of the run.
      const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo there; exec cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
      holders.set(id, holder);
      if (holder.pid !== undefined) registerProcess(holder.pid);
      let isAvailable = false;
      holder.stdout.once('data', () => (isAvailable = true));
      await until('a network namespace is created', START_MS, () => isAvailable);
    }
    const network = new ReplicaNetwork(holders);
    for (const id of ids) {
      run('ip', 'link', 'add', `hub${id}`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', network.pid(id), 'address', macAddress(id));
      run('ip', 'link', 'set', `hub${id}`, 'master', 'hub', 'up');
      network.inside(id, 'ip', 'link', 'set', 'lo', 'up');
      network.inside(id, 'ip', 'address', 'add', `${address(id)}/24`, 'dev', 'eth0');
      network.inside(id, 'ip', 'link', 'set', 'eth0', 'up');
    }
    for (const from of ids) for (const to of ids) if (from !== to) network.neighbour(from, to, macAddress(to));
    return network;
  }

  readonly hostOf = (id: number): { readonly address: string; readonly launcher: readonly string[] } => ({
    address: address(id),
    launcher: ['nsenter', '--target', this.pid(id), '--net', '--'],
  });

  cut(links: readonly Link[]): () => void {
    return this.cuts.acquire(links.map(keyOf));
  }

  slow(id: number, kilobits: number, latencyMs: number): () => void {
    this.inside(id, 'tc', 'qdisc', 'add', 'dev', 'eth0', 'root', ...tokenBucket(kilobits, latencyMs));
    return () => this.inside(id, 'tc', 'qdisc', 'del', 'dev', 'eth0', 'root');
  }

  slowTo(id: number, kilobits: number, latencyMs: number): () => void {
    run('tc', 'qdisc', 'add', 'dev', `hub${id}`, 'root', ...tokenBucket(kilobits, latencyMs));
    return () => run('tc', 'qdisc', 'del', 'dev', `hub${id}`, 'root');
  }

  async close(): Promise<void> {
    for (const holder of this.holders.values()) {
      await new Promise((resolve) => {
        if (holder.exitCode !== null || holder.signalCode !== null) {
          resolve(null);
          return;
        }
        holder.once('exit', resolve);
        holder.stdin?.end();
      });
      if (holder.pid !== undefined) unregisterProcess(holder.pid);
    }
    spawnSync('ip', ['link', 'del', 'hub']);
    for (const id of this.holders.keys()) spawnSync('ip', ['link', 'del', `hub${id}`], { stdio: 'ignore' });
  }

  private neighbour(from: number, to: number, at: string): void {
    this.inside(from, 'ip', 'neighbour', 'replace', address(to), 'lladdr', at, 'dev', 'eth0', 'nud', 'permanent');
  }

  private inside(id: number, command: string, ...args: readonly string[]): void {
    run('nsenter', '--target', this.pid(id), '--net', '--', command, ...args);
  }

  private pid(id: number): string {
    const pid = this.holders.get(id)?.pid;
    if (pid === undefined) throw new Error(`replica ${id} has no network namespace`);
    return String(pid);
  }
}
