import type { GroveClient } from '@grove/typescript';
import { FaultProxy } from '../../../cluster/fault-proxy';
import { FatalProbeError, until } from '../../../cluster/until';
import type { Client, Driver, Handle, Lock } from '../driver';

/** Returns the data of the changes that a watch or a cache has reported, in order. */
export function changesOf(handle: Handle): (string | null)[] {
  return [...handle.received('change'), ...handle.received('cacheChange')].map(({ data }) => data);
}

/** Waits until a watch or a cache has reported `data`. */
export async function awaitChange(handle: Handle, data: string, timeoutMs: number): Promise<void> {
  await until(`${handle.driver.name} reports the change`, timeoutMs, () => {
    const [failed] = handle.received('failed');
    if (failed !== undefined) throw new FatalProbeError(`the watch failed: ${failed.error.message}`);
    return changesOf(handle).includes(data);
  });
}

/** A client with default settings that starts at a chosen replica, and owns an ephemeral znode, a lock, a leadership and a registration. */
export class Tenant {
  private constructor(
    readonly client: Client,
    readonly root: string,
    /** The client's link to each replica. The first leads to the replica at which the client starts. */
    readonly proxies: readonly FaultProxy[],
    private readonly locks: readonly Lock[],
    private readonly instances: readonly string[],
  ) {}

  /** Only the first of `endpoints` is reachable until `unpin` is called. */
  static async start(driver: Driver, admin: GroveClient, root: string, endpoints: readonly string[]): Promise<Tenant> {
    const proxies = await Promise.all(endpoints.map((endpoint) => FaultProxy.start(endpoint)));
    for (const proxy of proxies.slice(1)) proxy.refuse(true);
    const client = await driver.connect({ endpoints: proxies.map(({ endpoint }) => endpoint) });
    await client.call('create', { path: `${root}/value`, data: '', parents: true });
    await client.call('create', { path: `${root}/ephemeral`, data: '', kind: 'ephemeral' });
    const locks = [
      await client.open('lock', { path: `${root}/lock` }),
      await client.open('lock', { path: `${root}/election`, kind: 'leader' }),
    ];
    await client.open('register', { path: `${root}/service`, data: '' });
    return new Tenant(client, root, proxies, locks, await instancesOf(admin, root));
  }

  /** The path of a znode that the scenario may change. */
  get path(): string {
    return `${this.root}/value`;
  }

  unpin(): void {
    for (const proxy of this.proxies) proxy.refuse(false);
  }

  /** Asserts that the client has kept everything that it owns, without an interruption. */
  async expectIntact(admin: GroveClient): Promise<void> {
    const locks = await Promise.all(this.locks.map((lock) => lock.ask('held')));
    expect({
      held: locks.map(({ held }) => held),
      losses: [...this.locks.flatMap((lock) => lock.received('lost')), ...this.client.received('sessionLost')],
      hasEphemeral: (await admin.exists(`${this.root}/ephemeral`, { consistency: 'linearizable' })) !== null,
      instances: await instancesOf(admin, this.root),
    }).toEqual({ held: [true, true], losses: [], hasEphemeral: true, instances: this.instances });
  }

  async close(): Promise<void> {
    for (const { toClient, toServer } of this.proxies) for (const direction of [toClient, toServer]) direction.limit(Infinity);
    await Promise.allSettled(this.locks.map((lock) => lock.ask('release')));
    await Promise.allSettled([this.client.call('close', {})]);
    await Promise.all(this.proxies.map((proxy) => proxy.close()));
  }
}

async function instancesOf(admin: GroveClient, root: string): Promise<readonly string[]> {
  return (await admin.getChildren(`${root}/service`, { consistency: 'linearizable' })).children;
}
