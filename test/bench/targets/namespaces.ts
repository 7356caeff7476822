import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { unregisterProcess, registerProcess } from '../../cluster/reaper';
import { SERVERS, type Host } from './target';

const HUB_ADDRESS = '10.213.7.254';
const HUB_MAC_ADDRESS = '02:00:00:00:00:fe';
const addressOf = (server: number): string => `10.213.7.${server + 1}`;
const portOf = (server: number): string => `hub${server}`;

/** Environment variable that marks a process running in the hub: the private network namespace that contains the network bridge. */
const IN_HUB = 'GROVE_BENCH_HUB';

/** Returns the reason why this process cannot create network namespaces, or null if it can create them. */
export function namespacesMissing(): string | null {
  if (process.getuid?.() !== 0) return 'creating network namespaces requires root';
  for (const [command, packageName] of [
    ['ip', 'iproute2'],
    ['tc', 'iproute2'],
    ['nsenter', 'util-linux'],
    ['unshare', 'util-linux'],
  ] as const) {
    if (spawnSync(command, ['-V']).status !== 0) return `${command} was not found: run apt-get install ${packageName}`;
  }
  const probe = spawnSync('unshare', ['--net', 'true'], { encoding: 'utf8' });
  return probe.status === 0 ? null : `network namespaces are unavailable: ${probe.stderr.trim()}`;
}

/** Whether this process runs in the hub: the private network namespace that contains the network bridge. */
export function isInHub(): boolean {
  return process.env[IN_HUB] === '1';
}

/** Returns a command that reruns this script in a private network namespace, leaving the host network untouched. */
export function commandInHub(args: readonly string[]): { readonly file: string; readonly args: string[]; readonly env: NodeJS.ProcessEnv } {
  const [script = ''] = process.argv.slice(1);
  return {
    file: 'unshare',
    args: ['--net', process.execPath, ...process.execArgv, script, ...args],
    env: { ...process.env, [IN_HUB]: '1' },
  };
}

/**
 * Creates one network namespace per server and connects them through a bridge in this process's namespace, where the clients run. A
 * partitioned server's packets are dropped without a TCP reset or loss of carrier.
 */
export class Namespaces {
  readonly hosts: readonly Host[];

  private constructor(private readonly holders: readonly ChildProcess[]) {
    this.hosts = SERVERS.map((server) => ({
      address: addressOf(server),
      launcher: ['nsenter', '-t', String(pidOf(holders[server])), '-n', '--'],
    }));
  }

  static async make(): Promise<Namespaces> {
    if (!isInHub()) throw new Error('server namespaces can be created only inside the hub namespace');
    ip('link', 'set', 'lo', 'up');
    // By default, a bridge takes the MAC address of a port, and changes it if that port is cut off. The servers would keep the old one.
    ip('link', 'add', 'hub', 'address', HUB_MAC_ADDRESS, 'type', 'bridge');
    // An unused port keeps the bridge's carrier up while all servers are cut off.
    ip('link', 'add', 'spare', 'type', 'veth', 'peer', 'name', 'spare-peer');
    ip('link', 'set', 'spare', 'master', 'hub', 'up');
    ip('link', 'set', 'spare-peer', 'up');
    ip('address', 'add', `${HUB_ADDRESS}/24`, 'dev', 'hub');
    ip('link', 'set', 'hub', 'up');
    const holders: ChildProcess[] = [];
    try {
      for (const server of SERVERS) {
        // Start a child process that keeps the namespace alive. It prints a line once the namespace exists, then runs until its standard
        // input closes.
        const holder = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && echo here && exec cat'], {
          stdio: ['pipe', 'pipe', 'inherit'],
        });
        holders.push(holder);
        registerProcess(pidOf(holder));
        await new Promise((resolve, reject) => {
          holder.stdout?.once('data', resolve);
          holder.once('exit', () => reject(new Error('failed to create a network namespace')));
        });
        ip('link', 'add', portOf(server), 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(pidOf(holder)));
        ip('link', 'set', portOf(server), 'master', 'hub', 'up');
        const inside = ['-t', String(pidOf(holder)), '-n', 'ip'];
        run('nsenter', [...inside, 'address', 'add', `${addressOf(server)}/24`, 'dev', 'eth0']);
        run('nsenter', [...inside, 'link', 'set', 'eth0', 'up']);
      }
      return new Namespaces(holders);
    } catch (error) {
      end(holders);
      throw error;
    }
  }

  cutOff(server: number): void {
    ip('link', 'set', portOf(server), 'nomaster');
  }

  heal(server: number): void {
    ip('link', 'set', portOf(server), 'master', 'hub');
  }

  /** Limits the traffic from one server to another, by routing it over a link of its own. Returns a function that removes the link. */
  throttle(from: number, to: number, kilobits: number): () => void {
    const inside = (server: number, command: string): void =>
      run('nsenter', ['-t', String(pidOf(this.holders[server])), '-n', ...command.split(' ')]);
    inside(from, `ip link add slow type veth peer name slow netns ${pidOf(this.holders[to])}`);
    inside(from, `tc qdisc add dev slow root tbf rate ${kilobits}kbit burst 4kb latency 200ms`);
    for (const server of [from, to]) inside(server, 'ip link set slow up');
    inside(from, `ip route add ${addressOf(to)}/32 dev slow src ${addressOf(from)}`);
    inside(to, `ip route add ${addressOf(from)}/32 dev slow src ${addressOf(to)}`);
    return () => inside(from, 'ip link delete slow');
  }

  close(): void {
    end(this.holders);
    ip('link', 'delete', 'spare');
    ip('link', 'delete', 'hub');
  }
}

function end(holders: readonly ChildProcess[]): void {
  for (const holder of holders) {
    holder.kill('SIGKILL');
    unregisterProcess(pidOf(holder));
  }
}

function pidOf(process: ChildProcess | undefined): number {
  if (process?.pid === undefined) throw new Error('unshare did not start');
  return process.pid;
}

function ip(...args: readonly string[]): void {
  run('ip', args);
}

function run(file: string, args: readonly string[]): void {
  const { status, stderr, error } = spawnSync(file, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${file} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
}
