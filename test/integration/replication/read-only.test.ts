import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { GroveError, connect } from '@grove/typescript';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const SESSION_TIMEOUT_MS = 10_000;

describe('a replica without a quorum', () => {
  test('serves reads to read-only clients, rejects writes with NOTREADONLY, and resumes the session once there is a leader', async () => {
    await withCluster({ name: 'read-only' }, async (cluster) => {
      const [left, ...others] = cluster.ids;
      if (left === undefined) throw new Error('no replicas');
      const options = { endpoints: [cluster.endpoint(left)], sessionTimeoutMs: SESSION_TIMEOUT_MS };
      const client = await connect({ ...options, allowReadOnly: true });
      const strict = await connect(options);
      const states: string[] = [];
      client.onState((state) => states.push(state));
      await client.create('/kept', Buffer.from('before'));
      await client.create('/mine', Buffer.alloc(0), { ephemeral: true });
      const { sessionId } = client;

      for (const id of others) await cluster.kill(id);
      await until('the client is served read-only', 15_000, () => client.state === 'CONNECTED_READ_ONLY');
      expect(Buffer.from((await client.getData('/kept')).data).toString()).toBe('before');
      expect((await client.exists('/mine'))?.ownerSessionId).toBe(sessionId);
      await expect(client.setData('/kept', Buffer.from('no'))).rejects.toMatchObject({ name: 'NOTREADONLY' });
      await expect(client.create('/no', Buffer.alloc(0))).rejects.toMatchObject({ name: 'NOTREADONLY' });
      await expect(client.sync()).rejects.toMatchObject({ name: 'NOTREADONLY' });
      await expect(client.getData('/kept', { consistency: 'linearizable' })).rejects.toMatchObject({ name: 'NOTREADONLY' });
      // A client that did not set `allowReadOnly` must not enter read-only mode, in which it could receive stale data.
      expect(strict.state).not.toBe('CONNECTED_READ_ONLY');
      const fresh = await connect({ ...options, allowReadOnly: true });
      expect(fresh.state).toBe('CONNECTED_READ_ONLY');
      expect(Buffer.from((await fresh.getData('/kept')).data).toString()).toBe('before');
      for (const each of [client, fresh]) await each.addAuth('digest', 'ann:secret');

      for (const id of others) cluster.startReplica(id);
      await cluster.waitReady();
      for (const each of [client, strict, fresh])
        await until('the client is fully connected again', 15_000, () => each.state === 'CONNECTED');
      expect(client.sessionId).toBe(sessionId);
      // A login in read-only mode is not lost with its connection.
      for (const each of [client, fresh]) expect(JSON.stringify(await each.whoAmI())).toContain('ann');
      await client.setData('/kept', Buffer.from('after'));
      await fresh.create('/from-fresh', Buffer.alloc(0), { ephemeral: true });
      expect((await strict.exists('/mine', { consistency: 'linearizable' }))?.ownerSessionId).toBe(sessionId);
      expect(states.filter((state) => state === 'EXPIRED' || state === 'CLOSED')).toEqual([]);
      for (const each of [client, strict, fresh]) await each.close();
      await cluster.waitSameDigest();
    });
  }, 90_000);

  test('allows grove --read-only export on a replica without a quorum, which may hold the last copy of the data', async () => {
    await withCluster({ name: 'read-only-export' }, async (cluster) => {
      const [left = 0, ...others] = cluster.ids;
      const client = await connect({ endpoints: [cluster.endpoint(left)] });
      await client.create('/app/setting', 'kept', { parents: true });
      await client.close();
      for (const id of others) await cluster.kill(id);
      const directory = mkdtempSync(join(tmpdir(), 'grove-export-'));
      const command = [join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'), '--read-only', '--endpoints', cluster.endpoint(left)];
      await promisify(execFile)(process.execPath, [...command, 'export', '/app', directory]);
      expect(readFileSync(join(directory, 'setting'), 'utf8')).toBe('kept');
      rmSync(directory, { recursive: true });
    });
  }, 60_000);

  test('does not open a session for a client without allowReadOnly', async () => {
    await withCluster({ name: 'read-only-strict' }, async (cluster) => {
      const [left, ...others] = cluster.ids;
      for (const id of others) await cluster.kill(id);
      const attempt = connect({ endpoints: [cluster.endpoint(left ?? 0)], connectTimeoutMs: 2_000 });
      await expect(attempt).rejects.toBeInstanceOf(GroveError);
    });
  }, 60_000);
});
