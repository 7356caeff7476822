import { join } from 'node:path';
import { credentials, loadPackageDefinition, status, type Client, type ClientReadableStream, type ServiceError } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { connectRecipes } from '@grove/typescript/recipes';
import { repositoryRoot } from '../../cluster/repository';
import { tuningEnvironment } from '../../cluster/tuning';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const ID = '0123456789abcdef';

interface Held {
  readonly state: string;
  readonly token: number;
  readonly valid_ms: number;
  readonly ahead: number;
  readonly holder: Buffer;
}

interface Holders {
  readonly holders: readonly { readonly holds: boolean; readonly data: Buffer }[];
  readonly count: number;
}

type Stub = Client & {
  Hold(request: object, options: { deadline: number }, done: (error: ServiceError | null, response: Held) => void): void;
  FollowHolders(request: object): ClientReadableStream<Holders>;
};

/** The proto definitions, loaded as a third-party client would load them. */
const definitions = loadSync('grove/v1/recipe.proto', {
  includeDirs: [join(repositoryRoot, 'proto')],
  keepCase: true,
  longs: Number,
  enums: String,
  defaults: true,
});
const { grove } = loadPackageDefinition(definitions) as unknown as {
  readonly grove: { readonly v1: { readonly RecipeService: new (...args: ConstructorParameters<typeof Client>) => Stub } };
};

function hold(stub: Stub, request: object, deadlineMs = 20_000): Promise<Held> {
  return new Promise((resolve, reject) => {
    stub.Hold({ path: '/lock', ...request }, { deadline: Date.now() + deadlineMs }, (error, held) =>
      error === null ? resolve(held) : reject(error),
    );
  });
}

test('a lock over gRPC: acquiring, waiting, failover to another replica, and rejected requests', async () => {
  await withCluster({ name: 'recipes' }, async (cluster) => {
    const stubs = cluster.endpoints().map((endpoint) => new grove.v1.RecipeService(endpoint, credentials.createInsecure()));
    const [one, two, three] = stubs as [Stub, Stub, Stub];
    const lists: Holders[] = [];
    const followed = three.FollowHolders({ path: '/lock' });
    let ended: ServiceError | null = null;
    followed.on('data', (list: Holders) => lists.push(list)).on('error', (error: ServiceError) => (ended = error));

    const first = await hold(one, { id: `${ID}-a`, data: Buffer.from('a') });
    expect(first).toMatchObject({ state: 'HOLD_STATE_HELD', ahead: 0 });
    expect(first.valid_ms).toBeGreaterThan(6_000);
    expect(await hold(two, { id: `${ID}-b` })).toMatchObject({ state: 'HOLD_STATE_QUEUED', ahead: 1, holder: Buffer.from('a') });
    await until('the stream reports both contenders', 10_000, () => lists.at(-1)?.count === 2);
    expect(lists.at(-1)?.holders.map(({ holds }) => holds)).toEqual([true, false]);
    // If the caller abandons a call, its lock node stays in the queue.
    await expect(hold(two, { id: `${ID}-b`, wait_ms: 4_000 }, 300)).rejects.toMatchObject({ code: status.DEADLINE_EXCEEDED });
    const next = hold(three, { id: `${ID}-b`, wait_ms: 4_000 });
    expect(await hold(two, { id: `${ID}-a`, token: first.token, release: true })).toMatchObject({ state: 'HOLD_STATE_LOST' });
    const second = await next;
    expect(second.state).toBe('HOLD_STATE_HELD');
    expect(second.token).toBeGreaterThan(first.token);

    for (const request of [{ id: 'short' }, { id: `${ID}-c`, kind: 'HOLD_KIND_SEMAPHORE' }, { id: `${ID}-c`, path: 'x' }]) {
      await expect(hold(one, request)).rejects.toMatchObject({
        code: status.INVALID_ARGUMENT,
        details: expect.stringContaining('BADARGUMENTS') as string,
      });
    }

    // If a replica shuts down, its waiters get an error immediately, so that they can retry on another replica.
    const waits = hold(three, { id: `${ID}-c`, wait_ms: 4_000 });
    await until('the waiter is queued', 10_000, () => lists.at(-1)?.count === 2);
    const [stopped] = await Promise.all([cluster.stopReplica(3), expect(waits).rejects.toMatchObject({ code: status.UNAVAILABLE })]);
    expect(stopped).toMatchObject({ code: 0 });
    await until('the stream ends', 5_000, () => ended !== null);
    expect(ended).toMatchObject({ code: status.UNAVAILABLE });
    for (const stub of stubs) stub.close();
  });
}, 120_000);

test("the TypeScript recipes lock with grpc-js credentials, and with more waiters than a connection's limit on calls", async () => {
  const env = tuningEnvironment({ client: { connectionStreamsMax: 5 } });
  await withCluster({ name: 'recipe-connections', replicas: 1, env }, async (cluster) => {
    await using custom = await connectRecipes({ endpoints: cluster.endpoints(), credentials: credentials.createInsecure() });
    await using limited = await connectRecipes({ endpoints: cluster.endpoints() });
    await custom.client.create('/ephemeral', '', { ephemeral: true });
    await expect(custom.lock('/ephemeral/a')).rejects.toMatchObject({ name: 'NOCHILDRENFOREPHEMERALS', path: '/ephemeral/a' });
    const first = await custom.lock('/lock');
    const calls = jest.spyOn(limited.client.recipeCalls, 'attempt');
    const waiters = Array.from({ length: 12 }, () => limited.lock('/lock', () => 'held'));
    const waitingIds = (): Set<unknown> => new Set(calls.mock.calls.flatMap(([, fields]) => ('token' in fields ? fields.id : [])));
    await until('every waiter is in a long call', 20_000, () => waitingIds().size === waiters.length);
    expect(await limited.lock('/other', () => 'held', { timeoutMs: 20_000 })).toBe('held');
    await first.release();
    expect(await Promise.all(waiters)).toEqual(waiters.map(() => 'held'));
  });
}, 90_000);
