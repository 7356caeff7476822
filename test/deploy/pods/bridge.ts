import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);

export type Family = 'IPv4' | 'IPv6';

const NETWORKS: Readonly<Record<Family, { readonly prefix: string; readonly length: number; readonly flags: readonly string[] }>> = {
  IPv4: { prefix: '10.213.8.', length: 24, flags: [] },
  // Skip duplicate address detection: the network is private.
  IPv6: { prefix: 'fd00:213:8::', length: 64, flags: ['nodad'] },
};
const NAME = 'pods';
/**
 * A fixed MAC address for the bridge. Without it, a bridge uses the address of one of its ports. That address changes as pods come and go,
 * which makes the bridge unreachable for seconds.
 */
const HARDWARE_ADDRESS = '02:00:00:00:08:01';
const OWN_HOST = 1;
const HOST_MAX = 250;
const SERVICE_HOST = 251;

/** The isolated pod network, inside this process's network namespace. */
export class Bridge {
  private lastHost = OWN_HOST;
  private ports = 0;

  private constructor(readonly family: Family) {}

  static async make(family: Family): Promise<Bridge> {
    const bridge = new Bridge(family);
    await run('ip', ['link', 'set', 'lo', 'up']);
    await run('ip', ['link', 'add', NAME, 'address', HARDWARE_ADDRESS, 'type', 'bridge']);
    for (const address of [bridge.address, bridge.serviceAddress]) {
      await run('ip', ['address', 'add', ...bridge.assigned(address), 'dev', NAME]);
    }
    await run('ip', ['link', 'set', NAME, 'up']);
    return bridge;
  }

  /** This process's address. */
  get address(): string {
    return this.addressOf(OWN_HOST);
  }

  /** The address of the client Service. */
  get serviceAddress(): string {
    return this.addressOf(SERVICE_HOST);
  }

  /** Allocates the least recently used pod address. */
  newAddress(): string {
    this.lastHost = this.lastHost === HOST_MAX ? OWN_HOST + 1 : this.lastHost + 1;
    return this.addressOf(this.lastHost);
  }

  /** Connects a process's network namespace to the bridge. Returns the name of the bridge port. */
  async attach(pid: number, address: string): Promise<string> {
    const port = `pod${this.ports++}`;
    const inside = ['-t', String(pid), '-n', 'ip'];
    await run('ip', ['link', 'add', port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(pid)]);
    await run('ip', ['link', 'set', port, 'master', NAME, 'up']);
    await run('nsenter', [...inside, 'address', 'add', ...this.assigned(address), 'dev', 'eth0']);
    await run('nsenter', [...inside, 'link', 'set', 'eth0', 'up']);
    return port;
  }

  /** Silently drops all packets on the port, without a TCP reset or loss of carrier. */
  async cutOff(port: string): Promise<void> {
    await run('ip', ['link', 'set', port, 'nomaster']);
  }

  private addressOf(host: number): string {
    return `${NETWORKS[this.family].prefix}${host}`;
  }

  private assigned(address: string): readonly string[] {
    const { length, flags } = NETWORKS[this.family];
    return [`${address}/${length}`, ...flags];
  }
}
