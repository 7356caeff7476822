import { spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unregisterProcess, registerProcess } from '../../cluster/reaper';
import type { Bridge } from './bridge';

/** A host file or directory and its path inside the pod. */
export interface Mount {
  readonly from: string;
  readonly to: string;
}

export interface SandboxOptions {
  readonly hostname: string;
  /** The fully qualified name: POD.SERVICE.NAMESPACE.svc.cluster.local. */
  readonly fullName: string;
  readonly namespace: string;
  readonly mounts: readonly Mount[];
  /** Directories to cover with an empty tmpfs before mounting. */
  readonly emptied: readonly string[];
  /** Directory for the files that the kubelet generates. */
  readonly directory: string;
}

/** Emulates the pause container: prints a line after setup, then runs until standard input closes. */
const SCRIPT = `
  set -e
  ip link set lo up
  hostname "$1"; shift
  for folder in $EMPTIED; do mount -t tmpfs none "$folder"; done
  while [ $# -gt 0 ]; do
    target=$(readlink -m "$2")
    if [ -d "$1" ]; then mkdir -p "$target"; else mkdir -p "$(dirname "$target")"; [ -e "$target" ] || : > "$target"; fi
    mount --bind "$1" "$target"
    shift 2
  done
  echo here
  exec cat
`;

/**
 * The Linux namespaces of a pod, which give it its own host name, address, DNS configuration and volumes. The sandbox never outlives this
 * process.
 */
export class Sandbox {
  private constructor(
    private readonly bridge: Bridge,
    private readonly holder: ChildProcess,
    private readonly pid: number,
    private readonly port: string,
    readonly address: string,
  ) {}

  static async make(bridge: Bridge, { hostname, fullName, namespace, mounts, emptied, directory }: SandboxOptions): Promise<Sandbox> {
    const address = bridge.newAddress();
    mkdirSync(directory, { recursive: true });
    const file = (name: string, text: string): Mount => {
      writeFileSync(join(directory, name), text);
      return { from: join(directory, name), to: `/etc/${name}` };
    };
    const domain = 'svc.cluster.local';
    const files = [
      file('hosts', `127.0.0.1\tlocalhost\n::1\tlocalhost\n${address}\t${fullName}\t${hostname}\n`),
      file('resolv.conf', `search ${namespace}.${domain} ${domain} cluster.local\nnameserver ${bridge.address}\noptions ndots:5\n`),
    ];
    const pairs = [...mounts, ...files].flatMap(({ from, to }) => [from, to]);
    const holder = spawn('unshare', ['--net', '--uts', '--mount', 'sh', '-c', SCRIPT, 'sh', hostname, ...pairs], {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, EMPTIED: emptied.join(' ') },
    });
    const { pid } = holder;
    if (pid === undefined) throw new Error('unshare did not start');
    registerProcess(pid);
    try {
      await new Promise((resolve, reject) => {
        holder.stdout.once('data', resolve);
        holder.once('exit', () => reject(new Error(`cannot create the sandbox for ${hostname}`)));
      });
      return new Sandbox(bridge, holder, pid, await bridge.attach(pid, address), address);
    } catch (error) {
      holder.kill('SIGKILL');
      throw error;
    }
  }

  /** Command prefix that runs a process inside the sandbox. */
  get launcher(): readonly string[] {
    return ['nsenter', '-t', String(this.pid), '-n', '-u', '-m', '--'];
  }

  cutOff(): Promise<void> {
    return this.bridge.cutOff(this.port);
  }

  close(): void {
    this.holder.kill('SIGKILL');
    unregisterProcess(this.pid);
  }
}
