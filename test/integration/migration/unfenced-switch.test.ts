import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperEnsemble, type EnsembleMember } from '../../migration/ensemble';
import { Session } from '../../migration/histories/session';
import { MigrateProcess } from '../../migration/migrate-process';

const TEST_MS = 180_000;

const found = installedZooKeeper();
const suite = 'missing' in found ? describe.skip : describe;

// The tests share one ZooKeeper, and depend on their order. No replica has its client port.
suite(`grove migrate in a script, without --fence${'missing' in found ? ` (${found.missing})` : ''}`, () => {
  const clusters: GroveCluster[] = [];
  const commands: MigrateProcess[] = [];
  let ensemble: ZooKeeperEnsemble;
  let server: EnsembleMember;

  async function startRun(...args: string[]): Promise<MigrateProcess> {
    const env = { GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true', GROVE_ZOOKEEPER_PORT: '0' };
    const cluster = await GroveCluster.start({ name: 'unfenced-switch', replicas: 1, flags: superuser.flags, env });
    clusters.push(cluster);
    const command = new MigrateProcess(cluster.endpoints(), ['run', ...args], () => undefined);
    commands.push(command);
    return command;
  }

  beforeAll(async () => {
    ensemble = await ZooKeeperEnsemble.start({ classPath: 'classPath' in found ? found.classPath : '', size: 1 });
    [server] = ensemble.members as [EnsembleMember];
    await (await Session.open(server.endpoint, TEST_MS)).send({ type: 'closeSession' });
  }, TEST_MS);

  afterAll(async () => {
    await Promise.all(commands.map((command) => command.kill()));
    await Promise.all([ensemble.close(), ...clusters.map((cluster) => cluster.close())]);
  }, TEST_MS);

  test(
    'refuses before it changes anything, and names both ways',
    async () => {
      const run = await startRun(server.configFile, '--switch-when-ready', '--stop-command', ensemble.killCommand);
      const { code, events } = await run.outcome();
      expect([code, events]).toMatchObject([
        1,
        [{ event: 'failed', message: expect.stringMatching(/--fence.*--allow unfenced/) as unknown }],
      ]);
      expect((await clusters[0]?.status(1))?.importPhase ?? 'none').toBe('none');
    },
    TEST_MS,
  );

  test(
    'switches with --allow unfenced, and fails if an idle standalone ZooKeeper serves again',
    async () => {
      const run = await startRun(
        server.configFile,
        ...['--allow', 'unfenced', '--allow', 'zookeeper-port'],
        '--switch-when-ready',
        '--stop-command',
        ensemble.killCommand,
        '--watch-restart',
        '120',
      );
      await run.event('finished');
      await ensemble.stopAll();
      ensemble.launch(server);
      const { code, events } = await run.outcome();
      expect([code, events.map(({ event }) => event)]).toEqual([1, expect.arrayContaining(['zookeeper-restarted'])]);
    },
    TEST_MS,
  );
});
