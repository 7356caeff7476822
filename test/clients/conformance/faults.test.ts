import { randomBytes, scryptSync } from 'node:crypto';
import { changePolicy, connect, createPolicy, transferLeadership, type AccessUser, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { FatalProbeError, pause, until } from '../../cluster/until';
import { ClientNetwork } from './client-network';
import { Driver, EVENTUALLY_MS, type Client, type Lock } from './driver';
import { driverPrograms } from './driver-programs';
import { FencedResource } from './fenced-resource';
import { COUNTER, LOCK, LockWorker, writeIfHeld, type Workload } from './lock-worker';
import { upTo } from './scenario';

jest.setTimeout(120_000);

const SESSION_TIMEOUT_MS = 3_000;
const WATCH_DELAY_MS_MAX = 3_000;
/** A release and the next acquisition may each wait 2 s for a frozen replica. The rest is a margin. */
const LOCK_STALL_MS_MAX = 5_000;
const PASSWORD = 'secret';

const programs = driverPrograms();
const names = programs.map(({ name }) => name);
let cluster: GroveCluster;
let admin: GroveClient;
let drivers: Driver[];
const networks: ClientNetwork[] = [];

beforeAll(async () => {
  drivers = programs.map((program) => new Driver(program));
  cluster = await GroveCluster.start({
    name: 'client-faults',
    flags: { ...superuser.flags, 'session-timeout-min-ms': SESSION_TIMEOUT_MS },
  });
  admin = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth, sessionTimeoutMs: 40_000 });
});

afterAll(async () => {
  for (const driver of drivers) driver.signal('SIGKILL');
  for (const network of networks) network.close();
  await admin.close();
  await cluster.close();
});

async function newNetwork(): Promise<ClientNetwork> {
  const network = await ClientNetwork.start(cluster.endpoints());
  networks.push(network);
  return network;
}

/** Returns a user with the cheapest hash that Grove accepts, because every restarted replica verifies each password again. */
function userNamed(name: string): AccessUser {
  const salt = randomBytes(16);
  const encoded = [salt, scryptSync(PASSWORD, salt, 32, { N: 2 ** 10 })].map((bytes) => bytes.toString('base64').replace(/=+$/, ''));
  return { name, id: randomBytes(8).toString('hex'), password: `$scrypt$ln=10,r=8,p=1$${encoded.join('$')}` };
}

/** Waits until every replica has applied the writes so far. A replica authenticates callers against the policy that it has applied. */
async function everyReplicaCatchesUp(): Promise<void> {
  const committed = Math.max(...(await cluster.statuses()).map(({ commitIndex }) => commitIndex));
  await until('every replica has caught up', EVENTUALLY_MS, async () =>
    (await cluster.statuses()).every(({ appliedIndex }) => appliedIndex >= committed),
  );
}

function report(line: string): void {
  process.stderr.write(`${line}\n`);
}

describe('P7, P8, P12: all clients share one lock and one counter', () => {
  const workload: Workload = { resource: new FencedResource(), holders: new Set(), written: [], revoked: new Set(), violations: [] };
  const { resource } = workload;
  const workers = new Map<string, LockWorker>();
  const sequences = new Map<string, () => (string | null)[]>();
  let network: ClientNetwork;

  const connectWorker = (driver: Driver): Promise<Client> =>
    driver.connect({ endpoints: network.endpoints, user: driver.name, password: PASSWORD, sessionTimeoutMs: SESSION_TIMEOUT_MS });

  /** Waits until `condition` holds, and fails early if a worker has reported a violation. */
  const reach = (description: string, condition: () => boolean): Promise<boolean> =>
    until(description, EVENTUALLY_MS, () => {
      if (workload.violations.length > 0) throw new FatalProbeError(workload.violations.join('\n'));
      return condition();
    });

  /** Waits until every worker has finished a turn that began after this call. */
  async function everyWorkerProgresses(): Promise<void> {
    const targets = [...workers.values()].map((worker) => ({ worker, turns: worker.turns + 2 }));
    await reach('every worker has held the lock', () => targets.every(({ worker, turns }) => worker.turns >= turns));
  }

  /** Takes the lock away from a holder with `revoke`. After another holder has written, the stale holder attempts its writes. */
  async function fenceOut(name: string, revoke: (lock: Lock) => unknown, recover?: (worker: LockWorker) => Promise<void>): Promise<void> {
    const worker = workers.get(name);
    await worker?.interrupt(async (lock) => {
      const { driver, result } = lock;
      await revoke(lock);
      await reach('the next holder has written', () => (resource.accepted.at(-1) ?? 0) > result.token).finally(() =>
        driver.signal('SIGCONT'),
      );
      expect(resource.write((await lock.ask('held')).token)).toBe(false);
      await expect(writeIfHeld(worker.client, lock, -1)).rejects.toThrow(
        /failed with (NONODE|LOCKEXPIRED|SESSIONEXPIRED|OUTCOMEUNKNOWN|AUTHFAILED)/,
      );
      await lock.awaitEvents('lost');
      await expect(lock.ask('release')).rejects.toThrow('failed with LOCKLOST');
      await recover?.(worker);
    });
    await everyWorkerProgresses();
  }

  beforeAll(async () => {
    await createPolicy(admin, {
      anonymous: true,
      users: names.map(userNamed),
      roles: [{ name: 'admin', members: ['oidc:operator'] }],
      rules: [{ path: '/', who: 'world:anyone', allow: ['read', 'write', 'create', 'delete'] }],
    });
    await admin.create(COUNTER, '0');
    await everyReplicaCatchesUp();
    network = await newNetwork();
    for (const driver of drivers) {
      const client = await driver.connect({ endpoints: cluster.endpoints() });
      const watch = await client.open('watch', { path: COUNTER });
      sequences.set(driver.name, () => watch.received('change').map(({ data }) => data));
    }
    for (const driver of drivers) workers.set(driver.name, new LockWorker(await connectWorker(driver), workload));
    await everyWorkerProgresses();
  });

  afterAll(() => Promise.all([...workers.values()].map((worker) => worker.stop())));

  test('while each replica is killed in turn', async () => {
    for (const id of cluster.ids) {
      await cluster.kill(id);
      await everyWorkerProgresses().finally(() => cluster.startReplica(id));
      await cluster.waitReady();
    }
  });

  test('while the leader is frozen', async () => {
    const leader = await cluster.leader();
    resource.longestGapMs = 0;
    cluster.pause(leader);
    await everyWorkerProgresses().finally(() => cluster.resume(leader));
    report(`longest interval between two grants with a frozen leader: ${Math.round(resource.longestGapMs)} ms`);
    await cluster.waitReady();
    expect(resource.longestGapMs).toBeLessThan(LOCK_STALL_MS_MAX);
  });

  test('while connections are reset at arbitrary moments', async () => {
    for (const intervalMs of [30, 60, 100, 150, 200, 300, 400, 600]) {
      await pause(intervalMs);
      network.cut();
    }
    await everyWorkerProgresses();
  });

  // These tests need a second client, which takes over the lock.
  describe.each(names)('when the %s holder', (name) => {
    const withSuccessor = names.length > 1 ? test : test.skip;

    withSuccessor('is paused for longer than its timeout', () => fenceOut(name, (lock) => lock.driver.signal('SIGSTOP')));

    withSuccessor('has its lock node deleted', () =>
      fenceOut(name, ({ result }) => {
        workload.revoked.add(result.token);
        return admin.delete(result.znode);
      }),
    );

    withSuccessor('has its user removed', () =>
      fenceOut(
        name,
        () => changePolicy(admin, (policy) => ({ ...policy, users: policy.users.filter((user) => user.name !== name) })),
        async (worker) => {
          await worker.client.call('close', {});
          await changePolicy(admin, (policy) => ({ ...policy, users: [...policy.users, userNamed(name)] }));
          await everyReplicaCatchesUp();
          worker.client = await connectWorker(worker.client.driver);
        },
      ),
    );
  });

  test('tokens grow, no update is lost or doubled, and every watcher sees every event in order', async () => {
    await Promise.all([...workers.values()].map((worker) => worker.stop()));
    expect(workload.violations).toEqual([]);
    expect(resource.grantsOutOfOrder).toEqual([]);
    const expected = upTo(workload.written.length);
    expect(workload.written.toSorted((a, b) => a - b)).toEqual(expected);
    expect(await admin.getData(COUNTER, { consistency: 'linearizable' })).toMatchObject({ stat: { version: expected.length } });
    for (const [name, sequence] of sequences) {
      await reach(`the ${name} watcher has caught up`, () => sequence().length >= expected.length);
      expect(sequence().map(Number)).toEqual(expected);
    }
    expect((await admin.exists(LOCK))?.numChildren ?? 0).toBe(0);
    report(`${resource.grants.length} grants, ${expected.length} updates, ${resource.refused.length} stale tokens refused`);
  });
});

describe('P7: a frozen replica delays a watch or a cache by at most 3 s', () => {
  const path = '/watched';
  const observers: { readonly name: string; readonly network: ClientNetwork; arrivalOf(data: string): number | undefined }[] = [];
  let writes = 0;

  beforeAll(async () => {
    await admin.create(path, '');
    for (const driver of drivers) {
      for (const op of ['watch', 'cache'] as const) {
        const network = await newNetwork();
        const handle = await (await driver.connect({ endpoints: network.endpoints })).open(op, { path });
        const arrivalOf = (data: string): number | undefined =>
          [...handle.received('change'), ...handle.received('cacheChange')].find((change) => change.data === data)?.atMs;
        observers.push({ name: `${driver.name} ${op}`, network, arrivalOf });
      }
    }
  });

  async function writeAndAwait(writer: GroveClient, data: string): Promise<void> {
    await writer.setData(path, data);
    await until(`every observer has received "${data}"`, EVENTUALLY_MS, () =>
      observers.every((each) => each.arrivalOf(data) !== undefined),
    );
  }

  /** Returns the ID of the replica that currently delivers each observer's events. */
  async function replicasInUse(): Promise<number[]> {
    const marker = `marker ${++writes}`;
    const senders = observers.map(({ network }) => network.senderOf(marker));
    await writeAndAwait(admin, marker);
    return (await Promise.all(senders)).map((index) => index + 1);
  }

  async function makeLeader(id: number): Promise<void> {
    await until(`replica ${id} is the leader`, EVENTUALLY_MS, async () => {
      const leader = await cluster.leader();
      return leader === id || (await transferLeadership(cluster.endpoint(leader), id, { auth: superuser.auth })) === id;
    });
  }

  test.each(['follower', 'leader'])('if that replica is in use and is a %s', async (role) => {
    const delaysMs = new Map<string, number>();
    while (delaysMs.size < observers.length) {
      const id = (await replicasInUse()).find((_, index) => !delaysMs.has(observers[index]?.name ?? '')) ?? 0;
      const others = cluster.ids.filter((other) => other !== id);
      await makeLeader(role === 'leader' ? id : (others[0] ?? 0));
      const writer = await connect({ endpoints: cluster.endpoints(others) });
      const inUse = await replicasInUse();
      // The delay counts from the freeze, so it includes the election of a new leader.
      const frozenAtMs = performance.now();
      cluster.pause(id);
      const data = `change ${++writes}`;
      await writeAndAwait(writer, data).finally(() => cluster.resume(id));
      await Promise.all([writer.close(), cluster.waitReady()]);
      for (const [index, observer] of observers.entries()) {
        const delayMs = Math.round((observer.arrivalOf(data) ?? Infinity) - frozenAtMs);
        if (inUse[index] === id || delayMs > WATCH_DELAY_MS_MAX)
          delaysMs.set(observer.name, Math.max(delayMs, delaysMs.get(observer.name) ?? 0));
      }
    }
    report(`delay with a frozen ${role}: ${[...delaysMs].map(([name, delayMs]) => `${name} ${delayMs} ms`).join(', ')}`);
    expect([...delaysMs].filter(([, delayMs]) => delayMs > WATCH_DELAY_MS_MAX)).toEqual([]);
  });
});
