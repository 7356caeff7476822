/** Checks the Ruby example's queue worker, and its lock after a loss. failover.test.ts runs it through the faults of a cluster. */
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { adminCall } from '@grove/typescript/admin-call';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { buildRubyExample, hasRuby, RUBY_EXAMPLE, RunningProgram, type Launcher } from './failover-programs';
import { addTeam, administer, secureOptions, TEAM_PATH, type Team } from './secure-cluster';

const WAIT_MS = 30_000;

test('the example has at most 120 lines', () => {
  expect(readFileSync(RUBY_EXAMPLE, 'utf8').trimEnd().split('\n').length).toBeLessThanOrEqual(120);
});

(hasRuby ? describe : describe.skip)('the Ruby example (needs Ruby, its gRPC gem and protoc)', () => {
  let directory: string;
  let launch: Launcher;
  let cluster: GroveCluster;
  let team: Team;
  let grove: Recipes;

  beforeAll(async () => {
    launch = buildRubyExample();
    directory = newDataDirectory('ruby-tls');
    cluster = await GroveCluster.start({ ...(await secureOptions('ruby-example', join(directory, 'tls'))), replicas: 1 });
    team = await addTeam(cluster, join(directory, 'tls'));
    grove = await connectRecipes({ endpoints: cluster.endpoints(), tls: team.tls });
  }, 60_000);

  afterAll(async () => {
    await grove.close();
    await cluster.close();
    rmSync(directory, { recursive: true });
  });

  function start(path: string, env = team.environment(cluster.endpoints())): RunningProgram {
    const program = new RunningProgram(`Ruby on ${path}`, launch(env, path));
    cluster.closed.addEventListener('abort', () => program.kill());
    return program;
  }

  const reports = (program: RunningProgram, activity: string, sinceMs = 0): Promise<unknown> =>
    until(`${program.name} reports "${activity}"`, WAIT_MS, () => program.timesOf(activity, sinceMs).length > 0);

  test('fails an item until it is a dead letter, and continues with the next', async () => {
    const path = `${TEAM_PATH}/poison`;
    await grove.client.create(path, '');
    for (const item of ['seven', '7']) await grove.queue(`${path}-jobs`).put(item);
    const program = start(path);
    const describeQueue = () => adminCall(cluster.endpoint(1), 'DescribeQueue', { path: `${path}-jobs` }, { tls: team.tls });
    await until('the item is a dead letter', WAIT_MS, async () => (await describeQueue()).dead === 1);
    expect(await describeQueue()).toMatchObject({
      ready: 0,
      active: 0,
      deadLetters: [{ attempts: 3, error: 'invalid value for Integer(): "seven"' }],
    });
    expect((await grove.client.getData(`${path}-results/0000000000`)).text).toBe('49');
    program.kill();
  }, 60_000);

  test('hands over after its lock node is deleted, and waits for the lock again', async () => {
    const path = `${TEAM_PATH}/handover`;
    await grove.client.create(path, '');
    const first = start(path);
    await reports(first, 'write');
    const lockNodes = async (): Promise<readonly string[]> => (await grove.client.getChildren(`${path}-leader`)).children;
    const [lockNode = ''] = await lockNodes();
    const second = start(path);
    await until('both have a lock node', WAIT_MS, async () => (await lockNodes()).length === 2);
    expect(second.timesOf('write')).toEqual([]);

    await grove.client.delete(`${path}-leader/${lockNode}`);
    await Promise.all([reports(first, 'lapse'), reports(second, 'write')]);
    await until('both have a lock node again', WAIT_MS, async () => (await lockNodes()).length === 2);
    expect(first.timesOf('write', first.timesOf('lapse')[0])).toEqual([]);
    for (const program of [first, second]) program.kill();
  }, 60_000);

  test('resumes a watch that is silent before its first response, in plaintext without a CA', async () => {
    let watches = 0;
    const silent = createServer().on('stream', (stream, headers) => {
      stream.on('error', () => undefined);
      if (headers[':path'] === '/grove.v1.CoordinationService/Watch') watches += 1;
    });
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const program = start('/silent', { ...process.env, GROVE_ENDPOINTS: `127.0.0.1:${(silent.address() as AddressInfo).port}` });
    try {
      await until('the watch is resumed', WAIT_MS, () => program.timesOf('event').length === 0 && watches >= 2);
    } finally {
      program.kill();
      silent.close();
    }
  }, 60_000);

  test('exits if only its queue worker fails', async () => {
    const path = `${TEAM_PATH}/broken`;
    await grove.client.create(path, '');
    const program = start(path);
    await reports(program, 'write');
    await administer(cluster, join(directory, 'tls'), 'access', 'deny', `${path}-jobs`, 'x509:CN=team');
    await expect(reports(program, 'nothing')).rejects.toThrow(/has exited: .*NOAUTH/s);
  }, 60_000);

  test("exits with Grove's error if its certificate has no access to the path", async () => {
    const program = start('/other');
    await expect(reports(program, 'write')).rejects.toThrow(/has exited: .*NOAUTH/s);
  }, 60_000);
});
