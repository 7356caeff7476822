import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { recover } from '../../cluster/recover-command';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { RELEASES } from '../release';
import { nextChanges } from './recorded-state';
import { listAll, persistentContents, type ListedZnode, type Listing } from './listing';
import { connectAs, DAY_MS, openRecording, start, SUPERUSER_AUTH } from './recorded-cluster';

const DIGEST_LOGGING_REPLICA = join(__dirname, 'digest-logging-replica.cjs');
const REAPED_MS = 20_000;
/**
 * Znodes that expired long before the test opens the data directory. They still exist until the test enables the reaper, which deletes
 * expired znodes.
 */
const REAPED = ['/kinds/emptied', '/kinds/ttl-short'];

function without(paths: readonly string[], { znodes }: Listing): Readonly<Record<string, ListedZnode>> {
  return Object.fromEntries(Object.entries(znodes).filter(([path]) => !paths.includes(path)));
}

test.each(RELEASES.flatMap(({ commit }) => [[commit, 'alone.br', 1] as const, [commit, 'three.br', 3] as const]))(
  'data stored by release %s opens intact and accepts writes: %s',
  async (commit, pack, replicas) => {
    let reaperIntervalMs = DAY_MS;
    const { cluster, state } = await openRecording(commit, pack, replicas, () => ({ GROVE_REAP_INTERVAL_MS: String(reaperIntervalMs) }));
    for (const id of cluster.ids) cluster.startReplica(id, DIGEST_LOGGING_REPLICA);
    await cluster.waitReady();

    // Every replica reaches the recorded state checksum (`digest`) when it replays its log.
    await cluster.waitSameDigest();
    for (const id of cluster.ids) {
      const { appliedIndex, znodes, sessions } = await cluster.status(id);
      expect(cluster.readLog(id)).toContain(state.digest);
      expect({ znodes, sessions }).toEqual({
        znodes: Object.keys(state.listing.znodes).length,
        sessions: state.sessionCount ?? state.sessions.length,
      });
      expect(appliedIndex).toBeGreaterThanOrEqual(state.appliedIndex);
    }

    // The recorded sessions still exist and keep their authenticated identities.
    const unary = new UnaryClient(cluster.endpoint(1));
    for (const { id, secret, identities, ephemerals } of state.sessions) {
      const session = { session_id: id, session_secret: Buffer.from(secret, 'base64') };
      await unary.call('KeepAlive', session);
      const response = await unary.call<{ identities: { scheme: string; id: string }[] }>('WhoAmI', { call: session });
      expect(response.identities.map((identity) => `${identity.scheme}:${identity.id}`)).toEqual(expect.arrayContaining([...identities]));
      const owned = await unary.call<{ paths: string[] }>('GetEphemerals', { call: session });
      expect(owned.paths.sort()).toEqual(ephemerals);
    }

    // All znodes, ACLs and quotas survive, as does the change history.
    const client = await connectAs(cluster, SUPERUSER_AUTH);
    const listing = await listAll(client);
    expect(listing).toEqual(state.listing);
    const stream = client.watchStream('/watched', { recursive: true, startCursor: Buffer.from(state.watched.cursor, 'base64') });
    expect(await nextChanges(stream, state.watched.changes.length)).toEqual(state.watched.changes);
    await stream.return();

    // The cluster accepts writes and survives a restart.
    await client.create('/today', Buffer.from('new'));
    await client.setData('/kinds/persistent', Buffer.from('changed'), { version: 0 });
    await expect(client.create('/limited/b/c/d/e', new Uint8Array(0), { parents: true })).rejects.toMatchObject({ name: 'QUOTAEXCEEDED' });
    expect((await client.create('/kinds/job-', new Uint8Array(0), { sequential: true })).path).toBe('/kinds/job-0000000021');
    const changed = await listAll(client);
    await client.close();
    await cluster.killAll();
    await start(cluster);
    const again = await connectAs(cluster, SUPERUSER_AUTH);
    expect(await listAll(again)).toEqual(changed);
    const touched = ['/', '/kinds', '/kinds/persistent', '/kinds/job-0000000021', '/today'];
    expect(without(touched, changed)).toEqual(without(touched, state.listing));

    // The reaper removes expired znodes, and closing a session removes its ephemeral znodes.
    for (const { id, secret } of state.sessions) {
      await unary.connected();
      await unary.call('CloseSession', { session_id: id, session_secret: Buffer.from(secret, 'base64') });
    }
    unary.close();
    await again.close();
    reaperIntervalMs = 100;
    await cluster.killAll();
    await start(cluster);
    const last = await connectAs(cluster, SUPERUSER_AUTH);
    await until('expired znodes are removed', REAPED_MS, async () =>
      (await Promise.all(REAPED.map((path) => last.exists(path)))).every((stat) => stat === null),
    );
    const gone = [...REAPED, ...state.sessions.flatMap(({ ephemerals }) => ephemerals)];
    const left = Object.keys((await listAll(last)).znodes);
    expect(
      Object.keys(changed.znodes)
        // Ignore the queue's znodes, because the queue recipe may either keep or remove its empty parent znodes.
        .filter((path) => !left.includes(path) && !path.startsWith('/recipes/queue/'))
        .sort(),
    ).toEqual(gone.sort());
    await last.close();
    await cluster.waitSameDigest();
  },
  180_000,
);

test.each(RELEASES)(
  'a cluster can be recovered from one of the three data directories stored by release $commit',
  async ({ commit }) => {
    const { cluster, state } = await openRecording(commit, 'three.br', 3);
    expect(await recover(cluster, 3)).toMatchObject({ code: 0 });
    for (const id of [1, 2]) rmSync(cluster.dataDirectory(id), { recursive: true });
    await start(cluster);
    expect(persistentContents(await listAll(await connectAs(cluster, SUPERUSER_AUTH)))).toEqual(persistentContents(state.listing));
  },
  120_000,
);
