import { connect, type GroveClient } from '@grove/typescript';
import { PEER_ROUTE, ProxiedNetwork } from '../../../chaos/proxied-network';
import { GroveCluster } from '../../../cluster/grove-cluster';
import { Driver } from '../driver';
import type { DriverProgram } from '../driver-programs';
import { Rendezvous } from '../rendezvous';
import { Tenant } from './tenant';

/** The environment of one scenario for one client. */
export interface Scene {
  readonly cluster: GroveCluster;
  readonly peers: ProxiedNetwork;
  readonly leader: number;
  /** The replica at which the tenant starts. */
  readonly follower: number;
  /** The replica at the tenant's next endpoint. With five replicas, it is a follower that the scenario may impair too. */
  readonly next: number;
  /** A client that avoids the faults of the scenario. */
  readonly admin: GroveClient;
  readonly tenant: Tenant;
  /** A znode that the scenario's clients share. */
  readonly sharedPath: string;
  /** Waits for all clients of the scenario that are still running, then runs one caller's `action`. */
  readonly together: (action?: () => unknown) => Promise<void>;
  /** Registers a function that ends a fault after the group has finished. */
  readonly afterwards: (heal: () => void) => void;
}

/** Scenarios that run at the same time, keyed by the behaviour that they check. */
export type Group = Readonly<Record<string, (scene: Scene) => Promise<void>>>;

export interface StageOptions {
  readonly programs: readonly DriverProgram[];
  /** A single replica plays all roles, which is enough for faults of a client's link. */
  readonly replicas: 1 | 3 | 5;
  /** The limit for a driver's response. Default: that of `Driver`. */
  readonly responseMsMax?: number;
}

/** Declares one test per scenario and client. The groups run in turn, on one cluster with default settings. */
export function describeGroups(groups: readonly Group[], { programs, replicas, responseMsMax }: StageOptions): void {
  const peers = new ProxiedNetwork();
  let drivers: Driver[];
  let cluster: GroveCluster;
  let keepData = false;

  beforeAll(async () => {
    drivers = programs.map((program) => new Driver(program, [], responseMsMax));
    const envOf = (_: string, id: number): Record<string, string> => peers.environment(id);
    cluster = await GroveCluster.make({ name: 'client-timeliness', replicas, nodeArgs: ['--require', PEER_ROUTE], envOf });
    await peers.start(cluster);
    cluster.startAll();
  });

  afterAll(async () => {
    for (const driver of drivers) driver.signal('SIGKILL');
    await cluster.close({ keepData });
    await peers.close();
  });

  /** Returns the outcome of each scenario for each client. */
  async function run(group: Group, root: string): Promise<Promise<void>[][]> {
    await cluster.waitReady();
    const leader = await cluster.leader();
    const follower = cluster.ids.find((id) => id !== leader) ?? leader;
    const otherIds = cluster.ids.filter((id) => id !== follower || id === leader);
    const next = otherIds.find((id) => replicas < 5 || id !== leader) ?? leader;
    const healthy = cluster.endpoints(otherIds.filter((id) => replicas < 5 || id !== next));
    const others = replicas < 5 ? healthy : [cluster.endpoint(next), ...healthy];
    const admin = await connect({ endpoints: healthy, sessionTimeoutMs: 40_000 });
    const scenarios = Object.values(group);
    const tenants: Tenant[] = [];
    const heals: (() => void)[] = [];
    const outcomes = scenarios.map((scenario, index) => {
      const rendezvous = new Rendezvous(drivers.length);
      const together: Scene['together'] = (action) => rendezvous.arrive(action);
      const afterwards: Scene['afterwards'] = (heal) => heals.push(heal);
      const sharedPath = `${root}/${index}/shared`;
      return drivers.map(async (driver) => {
        try {
          const tenant = await Tenant.start(driver, admin, `${root}/${index}/${driver.name}`, [cluster.endpoint(follower), ...others]);
          tenants.push(tenant);
          await together(() => admin.create(sharedPath, ''));
          await tenant.client.call('sync', { path: sharedPath });
          await scenario({ cluster, peers, leader, follower, next, admin, tenant, sharedPath, together, afterwards });
        } finally {
          rendezvous.leave();
        }
      });
    });
    const results = await Promise.allSettled(outcomes.flat());
    keepData ||= results.some(({ status }) => status === 'rejected');
    for (const heal of heals) heal();
    await Promise.all([admin, ...tenants].map((each) => each.close()));
    return outcomes;
  }

  describe.each(groups.map((group, index) => ({ group, number: index + 1 })))('group $number', ({ group, number }) => {
    let outcomes: Promise<void>[][];

    beforeAll(async () => {
      outcomes = await run(group, `/group-${number}`);
    });

    describe.each(Object.keys(group).map((title, row) => ({ title, row })))('$title', ({ row }) => {
      test.each(programs.map(({ name }, column) => ({ name, column })))('$name', ({ column }) => outcomes[row]?.[column]);
    });
  });
}
