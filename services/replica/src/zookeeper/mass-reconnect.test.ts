import { connect, type Socket } from 'node:net';
import { setImmediate as nextTick } from 'node:timers/promises';
import { TestClient } from '@grove/engine/testing/test-client';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { configured } from './connection.testkit';
import { ZooKeeperServer } from './server';

const SESSIONS = 40;

test('ZooKeeper clients keep their sessions while their connect requests wait for the log', async () => {
  const cluster = TestCluster.started(3);
  const { id, engine } = cluster.replica(cluster.leader?.id === 1 ? 2 : 1);
  if (engine === null) throw new Error('the follower is down');
  const sessions = Array.from({ length: SESSIONS }, () => new TestClient(cluster).open(id, 4_000));
  cluster.clock.run(3_500);
  for (const session of sessions) session.disconnect();
  cluster.hold('append', id);
  const server = new ZooKeeperServer(engine, configured(), 7411, () => undefined, undefined, null, { log: () => undefined });
  const port = await server.listen('127.0.0.1', 0);
  const sockets: Socket[] = [];
  try {
    const responses = sessions.map(({ sessionId, secret }) => {
      const socket = connect(port, '127.0.0.1');
      sockets.push(socket);
      const client = new TestConnection((bytes) => socket.write(bytes));
      socket.on('data', (piece: Buffer) => client.take(piece));
      return client.connect({ sessionId: BigInt(sessionId), password: secret });
    });
    while (engine.status().connections < SESSIONS) await nextTick();
    cluster.clock.run(1_000);
    cluster.release();
    cluster.clock.run(100);
    expect((await Promise.all(responses)).map(({ sessionId }) => Number(sessionId))).toEqual(sessions.map(({ sessionId }) => sessionId));

    // The engine's keepalives have no equivalent in ZooKeeper's protocol, and must not end a connection.
    cluster.clock.run(2_000);
    expect(engine.status().connections).toBe(SESSIONS);
    expect(cluster.leader?.sessionsExpired).toBe(0);
  } finally {
    for (const socket of sockets) socket.destroy();
    await server.close(0);
  }
});
