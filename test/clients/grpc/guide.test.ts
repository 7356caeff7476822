/** Checks what the gRPC guide and the .proto files say about locks, watches and settings. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client, credentials, Metadata, type ServiceError } from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { ELECTION_TAG } from '@grove/recipes/lock-rules';
import { OperationField, operationSpecs, rpcNameOf } from '@grove/wire';
import { writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { guideBlock } from '../guide-blocks';

const textOf = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8');
const definitions = loadSync('grove/v1/recipe.proto', {
  includeDirs: [join(repositoryRoot, 'proto')],
  keepCase: true,
  longs: Number,
  enums: String,
});
const methods = {
  ...(definitions['grove.v1.CoordinationService'] as ServiceDefinition),
  ...(definitions['grove.v1.RecipeService'] as ServiceDefinition),
};

describe('the service configs', () => {
  interface ServiceConfig {
    readonly methodConfig: readonly { name: readonly { service: string; method?: string }[]; retryPolicy?: object }[];
  }
  const configOf = (name: string): ServiceConfig => JSON.parse(textOf(`proto/grove/v1/${name}.json`)) as ServiceConfig;

  test('differ only in load balancing and health checks', () => {
    expect(configOf('service_config_one_address').methodConfig).toEqual(configOf('service_config').methodConfig);
  });

  test('retry every read and every recipe call, and no other write', () => {
    const reads = operationSpecs.filter(({ field }) => field >= OperationField.exists).map(({ type }) => rpcNameOf(type));
    const safe = [...reads, 'GetServerInfo', 'KeepAlive', 'Watch'].flatMap((name) => methods[name]?.path ?? []);
    safe.push('/grove.v1.RecipeService/');
    const retried = configOf('service_config').methodConfig.flatMap(({ name, retryPolicy }) => (retryPolicy === undefined ? [] : name));
    expect(retried.map(({ service, method = '' }) => `/${service}/${method}`).sort()).toEqual(safe.sort());
  });
});

test('the code under "Channel settings" is that of the Python program in failover.test.ts', () => {
  const program = 'docs/examples/python/failover.py';
  const unindented = (code: string): string => code.replaceAll(/^[ \t]+/gm, '');
  expect(unindented(textOf(program))).toContain(unindented(guideBlock('grpc.md', 'Channel settings', 'python')));
});

describe('on a replica', () => {
  interface Response {
    readonly state?: string;
    readonly token?: number;
    readonly znode?: string;
    readonly cursor?: Buffer;
    readonly events?: readonly object[];
  }
  const issuer = new TestSigner('https://login.example');
  const files = writeTempFiles({ keys: issuer.keySet });
  let cluster: GroveCluster;
  let client: Client;

  beforeAll(async () => {
    const flags = { 'token-issuer': issuer.issuer, 'token-keys': files.file('keys') };
    cluster = await GroveCluster.start({ name: 'grpc-guide', replicas: 1, flags });
    client = new Client(cluster.endpoint(1), credentials.createInsecure());
  }, 60_000);

  afterAll(async () => {
    client.close();
    await cluster.close();
    files.remove();
  });

  function methodOf(name: string): ServiceDefinition[string] {
    const method = methods[name];
    if (method === undefined) throw new Error(`no method ${name}`);
    return method;
  }

  function call(name: string, request: object, path = methodOf(name).path): Promise<Response> {
    const { requestSerialize, responseDeserialize } = methodOf(name);
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, (error, response) =>
        error === null ? resolve(response as Response) : reject(error),
      );
    });
  }

  function stream(name: string, request: object, token: string): { responses: Response[]; ended: Promise<[ServiceError]> } {
    const { path, requestSerialize, responseDeserialize } = methodOf(name);
    const metadata = new Metadata();
    metadata.set('authorization', `Bearer ${token}`);
    const opened = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request, metadata);
    const responses: Response[] = [];
    opened.on('data', (response: Response) => responses.push(response));
    return { responses, ended: once(opened, 'error') as Promise<[ServiceError]> };
  }

  test.each(['service_config', 'service_config_one_address'])(
    'grpc-js accepts %s.json, and gets the trailers of an error',
    async (name) => {
      const options = { 'grpc.service_config': textOf(`proto/grove/v1/${name}.json`) };
      const configured = new Client(`ipv4:${cluster.endpoint(1)}`, credentials.createInsecure(), options);
      const { path, requestSerialize, responseDeserialize } = methodOf('GetData');
      const error = await new Promise<ServiceError | null>((resolve) => {
        configured.makeUnaryRequest(path, requestSerialize, responseDeserialize, { path: 'relative' }, resolve);
      });
      configured.close();
      expect(error?.metadata.getMap()).toMatchObject({ 'grove-error': 'BADARGUMENTS', 'grove-cause': 'INVALID_PATH' });
      expect(error?.metadata.get('grove-retry-after-ms')).toEqual([]);
    },
  );

  const lock = (path: string, caller: string): object => ({ path, id: caller.repeat(16) });

  // This test comes first, because the replica watches lock queues itself.
  test('a unary read sets no watch', async () => {
    for (const name of ['Exists', 'GetData', 'GetChildren']) await call(name, { path: '/', watch: true });
    expect((await cluster.status(1)).watches).toBe(0);
  });

  test('wait_ms 1 tries a lock and 0 waits for a second; the caller stays in the queue until it releases', async () => {
    expect(await call('Hold', { ...lock('/try', 'a'), wait_ms: 1 })).toMatchObject({ state: 'HOLD_STATE_HELD' });
    const patient = call('Hold', { ...lock('/try', 'b'), wait_ms: 0 });
    const startMs = performance.now();
    expect(await call('Hold', { ...lock('/try', 'c'), wait_ms: 1 })).toMatchObject({ state: 'HOLD_STATE_QUEUED' });
    await patient;
    expect(performance.now() - startMs).toBeGreaterThan(900);
    await call('Hold', { ...lock('/try', 'c'), release: true });
    expect(await call('Exists', { path: '/try' })).toMatchObject({ stat: { num_children: 2 } });
  });

  test("only the field `election` gives the lock node the name that Curator's LeaderLatch waits for", async () => {
    expect((await call('Hold', { ...lock('/election', 'a'), election: true })).znode).toContain(ELECTION_TAG);
    expect((await call('Hold', lock('/mutex', 'a'))).znode).not.toContain(ELECTION_TAG);
  });

  test('the fenced write succeeds while the lock is held, and fails afterwards', async () => {
    await call('Create', { path: '/report' });
    const { znode = '' } = await call('Hold', lock('/fence', 'a'));
    const write = JSON.parse(guideBlock('grpc.md', 'Locks', 'json').replace('ZNODE', znode)) as object;
    await call('Multi', write);
    await call('Hold', { ...lock('/fence', 'a'), release: true });
    await expect(call('Multi', write)).rejects.toThrow(`NONODE: ${znode}`);
    expect(await call('GetData', { path: '/report' })).toMatchObject({ data: Buffer.from('ready'), stat: { version: 1 } });
  });

  test('streams end when their token expires, and a watch resumes from its cursor with a new token', async () => {
    const expiring = issuer.token({ sub: 'ann', exp: Date.now() / 1000 + 3 });
    const [watch, holders] = [stream('Watch', { path: '/late' }, expiring), stream('FollowHolders', { path: '/late' }, expiring)];
    for (const { ended, responses } of [watch, holders]) {
      expect((await ended)[0].details).toMatch(/^AUTHFAILED.*expired/);
      expect((await ended)[0].metadata.get('grove-retry-after-ms')).toEqual(['100']);
      expect(responses).not.toEqual([]);
    }
    const [refusal] = await stream('Watch', { path: '/late' }, expiring).ended;
    expect([refusal.metadata.get('grove-error'), refusal.metadata.get('grove-retry-after-ms')]).toEqual([['AUTHFAILED'], []]);
    await call('Create', { path: '/late' });
    const resumed = stream('Watch', { path: '/late', start_cursor: watch.responses.at(-1)?.cursor }, issuer.token({ sub: 'ann' }));
    const events = await until('the event arrives', 10_000, () => resumed.responses.find((response) => response.events?.length)?.events);
    expect(events).toMatchObject([{ type: 'EVENT_TYPE_NODE_CREATED' }]);
  }, 30_000);

  test.each([
    ['/grove.v1.CoordinationService/Hold', '; call /grove.v1.RecipeService/Hold instead'],
    ['/CoordinationService/Watch', '; call /grove.v1.CoordinationService/Watch instead'],
    ['/grove.v1.RecipeService/Check', ''],
  ])('the error for %s names the right service, if there is one', async (path, remedy) => {
    const message = `the server does not implement the method ${path}${remedy}`;
    await expect(call('Hold', {}, path)).rejects.toMatchObject({ details: message });
    const json = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
    expect(await (await fetch(`http://${cluster.endpoint(1)}${path}`, json)).json()).toEqual({ code: 'unimplemented', message });
  });
});
