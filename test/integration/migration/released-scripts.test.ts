import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveProcess } from '../../cluster/grove-command';
import { repositoryRoot } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { ReleasedFile, releasedProgram } from '../../compat/release';
import { ZooKeeperEnsemble, type EnsembleMember } from '../../migration/ensemble';
import { Session } from '../../migration/histories/session';
import { MigrateProcess } from '../../migration/migrate-process';

const TEST_MS = 180_000;

const found = installedZooKeeper();
const suite = 'missing' in found ? describe.skip : describe;

// The tests share one ZooKeeper, and depend on their order. No replica has its client port.
suite(`a migration script for Grove 0.2.0${'missing' in found ? ` (${found.missing})` : ''}`, () => {
  const clusters: GroveCluster[] = [];
  const commands: MigrateProcess[] = [];
  let ensemble: ZooKeeperEnsemble;
  let server: EnsembleMember;

  async function startRun(...args: string[]): Promise<MigrateProcess> {
    const env = { GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true', GROVE_ZOOKEEPER_PORT: '0' };
    const cluster = await GroveCluster.start({ name: 'released-scripts', replicas: 1, flags: superuser.flags, env });
    clusters.push(cluster);
    const command = new MigrateProcess(cluster.endpoints(), ['run', ...args], () => undefined);
    commands.push(command);
    return command;
  }

  /** Reaches the files through `grove migrate serve` of that release. */
  function throughRelease(): string[] {
    const program = join(ensemble.directory, 'released.cjs');
    const terminal = join(repositoryRoot, 'services', 'cli', 'dist', 'output', 'terminal.js');
    const [run, streams] = [releasedProgram('a8e2c236', ReleasedFile.command), terminal].map((file) => `require(${JSON.stringify(file)})`);
    writeFileSync(program, `${run}.run(process.argv.slice(2), {}, ${streams}.processTerminal());`);
    return ['--via', ': {}; exec', '--remote-grove', `'${process.execPath}' '${program}'`, `zk1:${server.configFile}`];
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
    'passes the check despite a suspicion',
    async () => {
      appendFileSync(server.configFile, 'allowSaslFailedClients=true\n');
      expect(await groveProcess([server.endpoint], 'migrate', 'check', ...throughRelease())).toMatchObject({
        code: 0,
        out: expect.stringContaining('warning [sasl-failures]') as string,
      });
    },
    TEST_MS,
  );

  test(
    'switches without a fence, and fails if an idle standalone ZooKeeper serves again',
    async () => {
      const run = await startRun(
        server.configFile,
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

  test(
    'works with 0.2.0 on the hosts of ZooKeeper, and fails if the sessions do not return',
    async () => {
      await ensemble.untilServing();
      const run = await startRun(...throughRelease(), '--verify', '--stop-command', ensemble.killCommand, '--watch-restart', '1ms');
      await run.event('ready');
      await Session.open(server.endpoint, 8_000);
      run.requestSwitch();
      expect(await run.event('failed')).toMatchObject({
        authoritative: 'grove',
        message: expect.stringContaining('1 session did not come back') as unknown,
      });
    },
    TEST_MS,
  );
});
