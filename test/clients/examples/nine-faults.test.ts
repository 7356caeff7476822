/** Runs the example schedulers of all languages through nine faults of replicas. examples.test.ts has a short form. */
import { GroveCluster } from '../../cluster/grove-cluster';
import { injectFaults, submitDuring, UNDISTURBED, type FaultReport, type ReplicaFault } from './replica-faults';
import { SchedulerFleet } from './scheduler-fleet';
import { schedulerPrograms } from './scheduler-programs';

jest.setTimeout(600_000);

const kill = (role: ReplicaFault['role']): ReplicaFault => ({ action: 'kill', role, ms: 2_000 });
/** A freeze outlasts the session timeout of 10 s, so a client that stays with the replica loses its leadership. */
const freeze = (role: ReplicaFault['role']): ReplicaFault => ({ action: 'freeze', role, ms: 12_000 });
const ROUND = [kill('leader'), freeze('follower'), freeze('leader'), kill('follower')];
const FAULTS = [...ROUND, ...ROUND, kill('leader')];

const programs = schedulerPrograms();
const fleets: SchedulerFleet[] = [];
let cluster: GroveCluster;
let reports: Promise<FaultReport>[];
let passed = 0;

// Each language leads one fleet, in which the other languages are workers and candidates.
beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'examples-faults' });
  for (const leader of programs) {
    const fleet = await SchedulerFleet.create(cluster, `/${leader.language}`);
    fleets.push(fleet);
    await (await fleet.start(leader, leader.language)).prints('leading');
    await Promise.all(programs.filter((other) => other !== leader).map((other) => fleet.start(other, other.language)));
  }
  const faults = injectFaults(cluster, FAULTS);
  reports = fleets.map((fleet) => submitDuring(fleet, faults));
  await Promise.allSettled([faults, ...reports]);
});

afterAll(async () => {
  await Promise.all(fleets.map((fleet) => fleet.close()));
  await cluster.close({ keepData: passed < programs.length });
});

test.each(programs.map(({ language }, index) => [language, index] as const))(
  'P8, P14: through nine kills and freezes of replicas, a leader in %s keeps its leadership, and no write is duplicated',
  async (language, index) => {
    const report = await reports[index];
    process.stderr.write(`${language}: ${JSON.stringify(report)}\n`);
    expect(report).toMatchObject(UNDISTURBED);
    passed += 1;
  },
);
