import { appliesTo } from './capabilities';
import { ClientNetwork } from './client-network';
import { Driver, type Client } from './driver';
import { driverPrograms, type DriverProgram } from './driver-programs';
import { expectedFailures } from './expected-failures';
import { Rendezvous } from './rendezvous';
import type { Scenarios } from './scenario';
import type { TestClusters } from './test-clusters';

interface Participant {
  readonly program: DriverProgram;
  readonly driver: Driver;
  readonly client: Client;
}

/** Declares one test per scenario and client. Each scenario runs at the same time for all clients to which it applies. */
export function describeScenarios(table: Scenarios, startClusters: () => Promise<TestClusters>, programs = driverPrograms()): void {
  const namesFor = (scenario: Scenarios[string]): string[] => programs.filter((each) => appliesTo(each, scenario)).map(({ name }) => name);
  let clusters: TestClusters;
  let participants: Participant[];

  beforeAll(async () => {
    clusters = await startClusters();
    participants = await Promise.all(
      programs.map(async (program) => {
        const driver = new Driver(program);
        return { program, driver, client: await driver.connect({ endpoints: clusters.main.endpoints() }) };
      }),
    );
  });

  afterAll(async () => {
    const codes = await Promise.all(participants.map(({ driver }) => driver.end()));
    await clusters.close();
    expect(codes).toEqual(programs.map(() => 0));
  });

  async function run(scenario: Scenarios[string], participant: Participant, sharedRoot: string, rendezvous: Rendezvous): Promise<void> {
    const { admin, main } = clusters;
    const { program } = participant;
    const root = `${sharedRoot}/${participant.driver.name}`;
    const clients: Client[] = [];
    const drivers: Driver[] = [];
    const networks: ClientNetwork[] = [];
    try {
      // A client's first read of the root may be served by a replica that has not applied its creation, unless the client creates it.
      await participant.client.call('create', { path: root, data: '', parents: true });
      await admin.sync();
      await scenario({
        ...participant,
        clusters,
        admin,
        root,
        sharedRoot,
        names: namesFor(scenario),
        connect: async (options) => {
          const client = await participant.driver.connect({ endpoints: main.endpoints(), ...options });
          clients.push(client);
          return client;
        },
        startDriver: (args, env) => {
          const driver = new Driver({ ...program, env: { ...program.env, ...env } }, args);
          drivers.push(driver);
          return driver;
        },
        has: (needs) => appliesTo(program, { needs }),
        network: async (targets = main.endpoints()) => {
          const network = await ClientNetwork.start(targets);
          networks.push(network);
          return network;
        },
        together: (action) => rendezvous.arrive(action),
      });
    } finally {
      rendezvous.leave();
      for (const driver of drivers) driver.signal('SIGKILL');
      await Promise.allSettled(clients.map((client) => client.call('close', {})));
      for (const network of networks) network.close();
    }
  }

  describe.each(Object.entries(table).map(([title, scenario], index) => ({ title, scenario, index })))(
    '$title',
    ({ title, scenario, index }) => {
      const names = namesFor(scenario);
      if (names.length === 0) return;
      let outcomes: Promise<void>[];

      beforeAll(async () => {
        const rendezvous = new Rendezvous(names.length);
        const running = participants.filter(({ program }) => names.includes(program.name));
        outcomes = running.map((participant) => run(scenario, participant, `/scenario-${index}`, rendezvous));
        await Promise.allSettled(outcomes);
      });

      for (const [at, name] of names.entries()) {
        const expected = expectedFailures.find((each) => each.client === name && each.title === title);
        if (expected === undefined) test(name, async () => outcomes[at]);
        else test(`${name} (expected failure: ${expected.reason})`, () => expect(outcomes[at]).rejects.toThrow(expected.error));
      }
    },
  );
}
