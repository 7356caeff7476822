import { connect as connectTcp } from 'node:net';
import { connect } from '@grove/typescript';
import { openChannel } from '@grove/typescript/grpc-channel';
import { unaryCall } from '../../cluster/unary-call';
import { connectRecipes } from '@grove/typescript/recipes';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import { withPartitionableCluster } from '../replication/partitionable-cluster';
import { decodeHoldResponse, encodeHoldRequest } from '../../locks/hold-codec';

const TIMEOUT_MS = 4_000;
/** A client relies on its session for this long after the leader has confirmed the session. */
const VALID_MS = (TIMEOUT_MS * 2) / 3;
/** Each pause is longer than the election timeout, and the leader runs for less than an election timeout in between. */
const PAUSE_MS = 600;
const RUN_MS = 120;
const RENEW_MS = 50;
const WAIT_MS = 30_000;

/** A client that owns an ephemeral znode, and can reach only one replica. */
interface Holder {
  readonly znode: string;
  /** Renews the session once, if the client library does not. Rejects if the replica does not renew the session. */
  renew?(): Promise<void>;
  /** Whether the client would act as the owner of the znode at this moment. */
  isValid(): boolean;
  close(): unknown;
}

async function recipeHolder(cluster: GroveCluster, id: number): Promise<Holder> {
  const recipes = await connectRecipes({ endpoints: [cluster.endpoint(id)], sessionTimeoutMs: TIMEOUT_MS });
  const hold = await recipes.lock('/recipe');
  return { znode: hold.znode, isValid: () => hold.isHeld, close: () => recipes.close() };
}

async function keepAliveHolder(cluster: GroveCluster, id: number): Promise<Holder> {
  const client = new UnaryClient(cluster.endpoint(id));
  const session = await client.openSession(TIMEOUT_MS);
  const { session_id, session_secret } = session;
  const { path } = await client.create('/keep-alive', undefined, { kind: 'NODE_KIND_EPHEMERAL', call: { session_id, session_secret } });
  let validUntilMs = 0;
  return {
    znode: path,
    renew: async () => {
      const sentMs = performance.now();
      validUntilMs = sentMs - (await client.keepAlive(session)).confirmed_ms_ago + VALID_MS;
    },
    isValid: () => performance.now() < validUntilMs,
    close: () => client.close(),
  };
}

async function holdHolder(cluster: GroveCluster, id: number): Promise<Holder> {
  const channel = openChannel(cluster.endpoint(id), undefined);
  const request = { path: '/hold', id: 'a'.repeat(16), kind: 'exclusive', permits: 0, timeoutMs: TIMEOUT_MS, data: null } as const;
  let held = { token: 0, znode: '', validUntilMs: 0 };
  const renew = async (): Promise<void> => {
    const sentMs = performance.now();
    const bytes = encodeHoldRequest({ ...request, waitMs: 0, token: held.token, release: false, credentials: [] });
    const response = await unaryCall(channel, 'the leader', '/grove.v1.RecipeService/Hold', bytes, decodeHoldResponse, TIMEOUT_MS);
    if (response.state === 'held') held = { ...response, validUntilMs: sentMs + response.validMs };
  };
  await until('Hold returns HELD', WAIT_MS, () => renew().then(() => held.token > 0));
  return { znode: held.znode, renew, isValid: () => performance.now() < held.validUntilMs, close: () => channel.close() };
}

/** Like ZooKeeper's clients, relies on its session until the connection closes or has been silent for two thirds of the timeout. */
async function zooKeeperHolder(cluster: GroveCluster, id: number): Promise<Holder> {
  const [host = '', port = ''] = (cluster.zooKeeperEndpoints()[id - 1] ?? '').split(':');
  const socket = connectTcp(Number(port), host);
  const client = new TestConnection((bytes) => socket.write(bytes));
  let receivedMs = 0;
  socket.on('data', (piece: Buffer) => {
    receivedMs = performance.now();
    client.take(piece);
  });
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  await client.connect({ timeoutMs: TIMEOUT_MS });
  const acl = [{ rights: 31, scheme: 'world', id: 'anyone' }];
  await client.request({ type: 'create', path: '/zookeeper-client', data: new Uint8Array(0), acl, flags: 1 });
  return {
    znode: '/zookeeper-client',
    renew: async () => {
      if (!socket.destroyed) await client.request({ type: 'ping' });
    },
    isValid: () => !socket.destroyed && performance.now() < receivedMs + VALID_MS,
    close: () => socket.destroy(),
  };
}

test(
  'clients of an isolated leader that keeps pausing stop relying on their sessions before the sessions expire',
  () =>
    withPartitionableCluster({ name: 'isolated-leader', zooKeeper: true }, async (cluster, isolate) => {
      const leader = await cluster.leader();
      const holders = await Promise.all([recipeHolder, keepAliveHolder, holdHolder, zooKeeperHolder].map((open) => open(cluster, leader)));
      const rival = await connect({ endpoints: cluster.endpoints(cluster.ids.filter((id) => id !== leader)), sessionTimeoutMs: WAIT_MS });
      let isOver = false;
      const repeat = async (step: () => Promise<unknown> | undefined, everyMs: number): Promise<void> => {
        for (; !isOver; await pause(everyMs)) await step();
      };
      const loops = holders.map((holder) => repeat(() => holder.renew?.().catch(() => undefined), RENEW_MS));
      let heal = (): void => undefined;
      try {
        for (const { znode } of holders) expect(await rival.exists(znode, { consistency: 'linearizable' })).not.toBeNull();
        await until('all holders are valid', WAIT_MS, () => holders.every((holder) => holder.isValid()));

        heal = isolate(leader);
        const stall = async (): Promise<void> => {
          cluster.pause(leader);
          await pause(PAUSE_MS);
          cluster.resume(leader);
        };
        loops.push(repeat(stall, RUN_MS));
        const validAfterExpiry = new Set<string>();
        await Promise.all(
          holders.map(async (holder) => {
            await until(`${holder.znode} is deleted`, WAIT_MS, async () => (await rival.exists(holder.znode)) === null);
            // Keep watching until the leader has run again, because it could renew the session then.
            for (const endMs = performance.now() + 2 * PAUSE_MS; performance.now() < endMs; await pause(10))
              if (holder.isValid()) validAfterExpiry.add(holder.znode);
          }),
        );
        expect([...validAfterExpiry]).toEqual([]);
      } finally {
        isOver = true;
        heal();
        await Promise.all([rival.close(), ...holders.map((holder) => holder.close()), ...loops]);
      }
    }),
  120_000,
);
