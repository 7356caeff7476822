import { FEATURE_LEVEL_MIN } from '@grove/tree';
import { missingWrites } from '../../cluster/acknowledged-writes';
import { grove } from '../../cluster/grove-command';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { openRecording, SUPERUSER_AUTH } from '../data-directory/recorded-cluster';
import { ReleasedFile, releasedProgram } from '../release';
import { ClientLoad } from './client-load';

const WAIT_MS = 20_000;
const AS_SUPERUSER = ['--auth', `${SUPERUSER_AUTH.scheme}:${SUPERUSER_AUTH.credential}`];
const REMEDIES = /grove member raise.*stop all replicas.*backup/;

test('a rolling upgrade of a cluster that 0.6.0 runs at level 7 waits for the raise, and loses nothing', async () => {
  const released = releasedProgram(ReleasedFile.replica);
  const { cluster } = await openRecording('2c1565c1', 'three.br', 3);
  for (const id of cluster.ids) cluster.startReplica(id, released);
  await cluster.waitReady();
  const unary = new UnaryClient(cluster.endpoint(1));
  await unary.create('/kinds/load');
  unary.close();
  // The library refuses a cluster below the minimum level.
  const load = new ClientLoad({
    endpoints: cluster.endpoints(),
    closed: cluster.closed,
    root: '/kinds/load',
    sessionClients: 0,
    unaryClients: 2,
  });
  const writesContinue = async (): Promise<void> => {
    const before = load.acknowledged.size;
    await until('writes continue', WAIT_MS, () => load.acknowledged.size >= before + 50);
  };
  const restart = async (id: number, program?: string): Promise<void> => {
    expect(await cluster.stopReplica(id)).toEqual({ code: 0, signal: null });
    cluster.startReplica(id, program);
  };
  const expectWaiting = async (): Promise<void> => {
    const readiness = (): Promise<Response> => fetch(cluster.httpUrl(3, '/readyz'));
    await until('replica 3 names the remedies', WAIT_MS, async () => REMEDIES.test(await (await readiness()).text()));
    const { term, appliedIndex } = await cluster.status(3);
    await writesContinue();
    expect(await cluster.status(3)).toMatchObject({ term, appliedIndex, featureLevel: 7 });
    expect((await readiness()).status).toBe(503);
    await until('replica 3 logs the remedies', WAIT_MS, () => REMEDIES.test(cluster.readLog(3)));
  };

  await restart(3);
  await expectWaiting();
  await restart(3, released);
  await cluster.waitReady();
  await restart(3);
  await expectWaiting();
  const checked = await grove(cluster.endpoints(), ...AS_SUPERUSER, 'check');
  expect(checked.code).not.toBe(0);
  expect(checked.out).toContain('level-too-low');
  expect(checked.out).not.toContain('cut-off');
  expect((await grove(cluster.endpoints([3]), '--timeout', '1', 'get', '/')).err).toMatch(REMEDIES);

  expect(await grove(cluster.endpoints([3, 2, 1]), ...AS_SUPERUSER, 'member', 'raise')).toMatchObject({ code: 0 });
  await cluster.waitReady();
  for (const id of [2, 1]) {
    await restart(id);
    await cluster.waitReady();
    await writesContinue();
  }
  await load.stop();
  expect(load.failures).toEqual([]);
  await cluster.waitSameDigest();
  for (const id of cluster.ids) {
    expect((await cluster.status(id)).featureLevel).toBe(FEATURE_LEVEL_MIN);
    expect(await missingWrites(cluster.endpoint(id), load.acknowledged)).toEqual([]);
  }
}, 180_000);
