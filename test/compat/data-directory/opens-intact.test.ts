import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FEATURE_LEVEL_MIN } from '@grove/tree';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { recover } from '../../cluster/recover-command';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { RELEASES, type Release } from '../release';
import { expectPastRestorable, expectRecordedAnswers } from './history-checks';
import { listAll, persistentContents, type ListedZnode, type Listing } from './listing';
import {
  expectHoldsRenewed,
  expectPolicyEnforced,
  expectRecipesContinue,
  expectServedRecipesContinue,
  expectWaiterAdmitted,
} from './recipe-checks';
import { connectAs, openRecording, start, SUPERUSER_AUTH } from './recorded-cluster';
import { nextChanges, type RecordedState } from './recorded-state';

/** The path is part of the option, so that test/cluster/code-cache.cjs keeps a separate cache for the changed bundle. */
const INSTRUMENTED = `--require=${join(__dirname, 'instrumented-replica.cjs')}`;
/** The reaper runs after this file is created in the cluster's directory. */
const REAPER_FILE = 'reaper-enabled';
/** A replica that applies the raise dies while this file exists. */
const CRASH_FILE = 'crash-enabled';
const REAPED_MS = 20_000;
/**
 * Znodes that expired long before the test opens the data directory. They still exist until the test enables the reaper, which deletes
 * expired znodes.
 */
const REAPED = ['/kinds/emptied', '/kinds/ttl-short'];

function without(paths: readonly string[], { znodes }: Listing): Readonly<Record<string, ListedZnode>> {
  return Object.fromEntries(Object.entries(znodes).filter(([path]) => !paths.includes(path)));
}

/** Lists the cluster, including every acknowledged write. */
async function list(cluster: GroveCluster): Promise<Listing> {
  const client = await connectAs(cluster, SUPERUSER_AUTH);
  await client.sync();
  const listing = await listAll(client);
  await client.close();
  return listing;
}

/** Checks that every replica has reached the recorded state checksum (`digest`) while it replayed its log. */
async function expectRecordedDigest(cluster: GroveCluster, state: RecordedState, release: Release): Promise<void> {
  await cluster.waitSameDigest();
  for (const id of cluster.ids) {
    const { appliedIndex, znodes, sessions, featureLevel } = await cluster.status(id);
    expect(featureLevel).toBe(Math.max(FEATURE_LEVEL_MIN, release.featureLevel));
    expect(cluster.readLog(id)).toContain(state.digest);
    expect({ znodes, sessions }).toEqual({
      znodes: Object.keys(state.listing.znodes).length,
      sessions: state.sessionCount ?? state.sessions.length,
    });
    expect(appliedIndex).toBeGreaterThanOrEqual(state.appliedIndex);
  }
}

/** Checks that the recorded sessions still exist, with their identities and ephemeral znodes. */
async function expectRecordedSessions(cluster: GroveCluster, state: RecordedState): Promise<void> {
  const unary = new UnaryClient(cluster.endpoint(1));
  for (const { id, secret, identities, ephemerals } of state.sessions) {
    const session = { session_id: id, session_secret: Buffer.from(secret, 'base64') };
    await unary.call('KeepAlive', session);
    const response = await unary.call<{ identities: { scheme: string; id: string }[] }>('WhoAmI', { call: session });
    expect(response.identities.map((identity) => `${identity.scheme}:${identity.id}`)).toEqual(expect.arrayContaining([...identities]));
    const owned = await unary.call<{ paths: string[] }>('GetEphemerals', { call: session });
    expect(owned.paths.sort()).toEqual(ephemerals);
  }
  if (state.closingSession !== undefined) {
    const { id, secret } = state.closingSession;
    const renewal = unary.call('KeepAlive', { session_id: id, session_secret: Buffer.from(secret, 'base64') });
    await expect(renewal).rejects.toMatchObject({
      reason: 'CONNECTIONLOSS',
      message: expect.stringContaining('has closed the session') as string,
    });
  }
  unary.close();
}

/** Checks all znodes, ACLs and quotas, and the change history. */
async function expectRecordedTree(cluster: GroveCluster, state: RecordedState): Promise<void> {
  const client = await connectAs(cluster, SUPERUSER_AUTH);
  const listing = await listAll(client);
  expect(listing).toEqual(state.listing);
  const stream = client.watchStream('/watched', { recursive: true, startCursor: Buffer.from(state.watched.cursor, 'base64') });
  expect(await nextChanges(stream, state.watched.changes.length)).toEqual(state.watched.changes);
  await stream.return();
  await client.close();
}

async function expectWritesAccepted(cluster: GroveCluster, state: RecordedState): Promise<void> {
  const client = await connectAs(cluster, SUPERUSER_AUTH);
  await client.create('/today', Buffer.from('new'));
  await client.setData('/kinds/persistent', Buffer.from('changed'), { version: 0 });
  await expect(client.create('/limited/b/c/d/e', new Uint8Array(0), { parents: true })).rejects.toMatchObject({ name: 'QUOTAEXCEEDED' });
  expect((await client.create('/kinds/job-', new Uint8Array(0), { sequential: true })).path).toBe('/kinds/job-0000000021');
  const touched = ['/', '/kinds', '/kinds/persistent', '/kinds/job-0000000021', '/today'];
  expect(without(touched, await listAll(client))).toEqual(without(touched, state.listing));
  await client.close();
}

/** Starts the cluster, lets the first replica that applies the raise die, and then kills the others. */
async function crashDuringRaise(cluster: GroveCluster): Promise<void> {
  const file = join(cluster.directory, CRASH_FILE);
  writeFileSync(file, '');
  cluster.startAll();
  for (const id of cluster.ids) cluster.allowExit(id);
  await until('a replica dies', REAPED_MS, () => cluster.ids.some((id) => !cluster.isRunning(id)));
  await cluster.killAll();
  rmSync(file);
}

/** Kills and restarts all replicas, and checks that nothing has changed. */
async function expectRestartSurvived(cluster: GroveCluster): Promise<void> {
  const before = await list(cluster);
  await cluster.killAll();
  await start(cluster);
  expect(await list(cluster)).toEqual(before);
}

/** Checks the policy, the recipes and the history, before and after a restart. */
async function expectFeaturesKept(cluster: GroveCluster, state: RecordedState, { featureLevel }: Release): Promise<void> {
  const { holds = [] } = state;
  const hasHistory = featureLevel >= 4;
  const expectAsRecorded = async (): Promise<void> => {
    await expectPolicyEnforced(cluster);
    await expectHoldsRenewed(cluster, holds);
    if (hasHistory) await expectRecordedAnswers(cluster, state);
  };
  await expectAsRecorded();
  await expectRecipesContinue(cluster);
  if (featureLevel >= 8) await expectServedRecipesContinue(cluster);
  await expectRestartSurvived(cluster);
  await expectAsRecorded();
  await expectWaiterAdmitted(cluster, holds);
  if (hasHistory) await expectPastRestorable(cluster, state);
}

/** Closes the recorded sessions, enables the reaper, and checks that exactly the ephemeral and the expired znodes are removed. */
async function expectRemovals(cluster: GroveCluster, state: RecordedState): Promise<void> {
  const before = await list(cluster);
  const unary = new UnaryClient(cluster.endpoint(1));
  for (const { id, secret } of state.sessions)
    await unary.call('CloseSession', { session_id: id, session_secret: Buffer.from(secret, 'base64') });
  unary.close();
  writeFileSync(join(cluster.directory, REAPER_FILE), '');
  const client = await connectAs(cluster, SUPERUSER_AUTH);
  await client.sync();
  await until('expired znodes are removed', REAPED_MS, async () =>
    (await Promise.all(REAPED.map((path) => client.exists(path)))).every((stat) => stat === null),
  );
  // From 0.6.0, the release itself deleted the expired TTL znode before it was recorded.
  const reaped = REAPED.filter((path) => path in state.listing.znodes);
  const gone = [...reaped, ...state.sessions.flatMap(({ ephemerals }) => ephemerals)];
  const left = Object.keys((await listAll(client)).znodes);
  expect(
    Object.keys(before.znodes)
      // Ignore the queue's znodes, because the queue recipe may either keep or remove its empty parent znodes.
      .filter((path) => !left.includes(path) && !path.startsWith('/recipes/queue/'))
      .sort(),
  ).toEqual(gone.sort());
  await client.close();
}

// Starting a cluster costs more than most checks, so all checks of a recording share one.
describe.each(RELEASES)('data stored by release $commit', (release) => {
  test.each<[string, number, boolean]>([
    ['alone.br', 1, false],
    ['three.br', 3, false],
    ...(release.featureLevel < FEATURE_LEVEL_MIN ? [['three.br', 3, true] as [string, number, boolean]] : []),
  ])(
    'opens intact and keeps working: %s with %i replicas, crash during the raise: %s',
    async (pack, replicas, crashes) => {
      const { cluster, state } = await openRecording(release.commit, pack, replicas, {
        settings: (directory) => ({
          GROVE_REAP_INTERVAL_MS: '100',
          GROVE_TEST_REAPER_FILE: join(directory, REAPER_FILE),
          GROVE_TEST_CRASH_FILE: join(directory, CRASH_FILE),
        }),
        nodeArgs: [INSTRUMENTED],
      });
      if (crashes) await crashDuringRaise(cluster);
      await start(cluster);
      await expectRecordedDigest(cluster, state, release);
      await expectRecordedSessions(cluster, state);
      await expectRecordedTree(cluster, state);
      await expectWritesAccepted(cluster, state);
      if (replicas === 3 && release.hasRecipes && !crashes) await expectFeaturesKept(cluster, state, release);
      else await expectRestartSurvived(cluster);
      await expectRemovals(cluster, state);
      await cluster.waitSameDigest();
    },
    180_000,
  );

  test('recovers a cluster from one of its three data directories', async () => {
    const { cluster, state } = await openRecording(release.commit, 'three.br', 3);
    expect(await recover(cluster, 3)).toMatchObject({ code: 0 });
    for (const id of [1, 2]) rmSync(cluster.dataDirectory(id), { recursive: true });
    await start(cluster);
    expect(persistentContents(await listAll(await connectAs(cluster, SUPERUSER_AUTH)))).toEqual(persistentContents(state.listing));
  }, 120_000);
});

test.each(RELEASES.filter(({ featureLevel }) => featureLevel >= 8))(
  'a cluster that release $commit initialized as closed stays closed',
  async ({ commit }) => {
    const { cluster, state } = await openRecording(commit, 'closed.br', 1);
    await start(cluster);
    expect(await list(cluster)).toEqual(state.listing);
    await expect(connectAs(cluster).then((client) => client.getData('/secret'))).rejects.toMatchObject({ name: 'NOAUTH' });
  },
  60_000,
);
