import { once } from 'node:events';
import { Agent, request, type IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { Client, credentials, status, type ServiceError } from '@grpc/grpc-js';
import { SessionRequestBuilder } from '@grove/wire';
import { FaultProxy } from '../../cluster/fault-proxy';
import { UnaryClient, type CallError } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withPartitionableCluster } from '../replication/partitionable-cluster';

const cleanups: (() => void)[] = [];

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

/** A TCP load balancer that sends its first connection to `first`, and all later ones to `later`. */
async function startBalancer(first: string, later: string): Promise<FaultProxy> {
  const balancer = await FaultProxy.start((accepted) => (accepted === 0 ? first : later));
  cleanups.push(() => void balancer.close());
  return balancer;
}

function unaryClient(endpoint: string): UnaryClient {
  const client = new UnaryClient(endpoint);
  cleanups.push(() => client.close());
  return client;
}

/** A channel for methods that `UnaryClient` lacks. Messages are encoded bytes. */
function rawClient(endpoint: string): Client {
  const client = new Client(endpoint, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
  cleanups.push(() => client.close());
  return client;
}

const bytes = (message: Buffer): Buffer => message;

function rawCall(client: Client, path: string, message = Buffer.alloc(0)): Promise<status> {
  return new Promise((resolve) => client.makeUnaryRequest(path, bytes, bytes, message, (error) => resolve(error?.code ?? status.OK)));
}

/** Returns a function that makes HTTP/1.1 requests on one keep-alive connection, and resolves to their status. */
function httpClient(endpoint: string): (method: string, path: string, json?: object) => Promise<number | undefined> {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  cleanups.push(() => agent.destroy());
  return async (method, path, json) => {
    const sent = request(`http://${endpoint}${path}`, { method, agent, headers: { 'content-type': 'application/json' } });
    const [response] = (await once(sent.end(json && JSON.stringify(json)), 'response')) as [IncomingMessage];
    await once(response.resume(), 'end');
    return response.statusCode;
  };
}

/** A connection gets no GOAWAY until it is this old. */
const NEW_CONNECTION_MS = 500;
const SERVICE = '/grove.v1.CoordinationService';
/** A request whose only field is the path `/`. */
const ROOT = Buffer.from('\n\x01/');

test.each([0, 1])(
  'P13: generated gRPC and HTTP clients behind one address leave a replica that is cut off, unless it can serve them (%i workers)',
  async (workers) => {
    const options = { name: 'one-address', flags: { 'client-workers': workers } };
    await withPartitionableCluster(options, async (cluster, isolate) => {
      const [bad, good] = [await cluster.follower(), await cluster.leader()];
      const balance = () => startBalancer(cluster.endpoint(bad), cluster.endpoint(good));
      const watcher = rawClient((await balance()).endpoint);
      const watch = watcher.makeServerStreamRequest(`${SERVICE}/Watch`, bytes, bytes, ROOT);
      const watchEnded = once(watch, 'error') as Promise<[ServiceError]>;
      await once(watch, 'data');
      const holder = rawClient((await balance()).endpoint);
      const session = holder.makeBidiStreamRequest(`${SERVICE}/Session`, bytes, bytes);
      const sessionEnded = once(session, 'status');
      const open = new SessionRequestBuilder();
      open.open(30_000, false);
      session.write(Buffer.from(open.take()));
      await once(session, 'data');

      const writer = unaryClient((await balance()).endpoint);
      await writer.connected();
      await pause(NEW_CONNECTION_MS);

      isolate(bad);
      expect((await watchEnded)[0].code).toBe(status.UNAVAILABLE);
      await sessionEnded;
      const direct = rawClient(cluster.endpoint(bad));
      await until('the replica rejects calls', 10_000, async () => (await rawCall(direct, `${SERVICE}/Exists`, ROOT)) !== status.OK);

      const [nodes, json] = [httpClient((await balance()).endpoint), httpClient((await balance()).endpoint)];
      const create = (): Promise<unknown> => writer.create('/grpc').then(Boolean, (error: unknown) => (error as CallError).reason);
      const put = () => nodes('PUT', '/v1/nodes/http');
      const post = () => json('POST', `${SERVICE}/Create`, { path: '/json' });
      expect({
        afterWatch: await rawCall(watcher, `${SERVICE}/Exists`, ROOT),
        afterSession: await rawCall(holder, `${SERVICE}/Exists`, ROOT),
        grpc: [await create(), await create()],
        http: [await put(), await put()],
        json: [await post(), await post()],
      }).toEqual({ afterWatch: status.OK, afterSession: status.OK, grpc: ['CONNECTIONLOSS', true], http: [503, 201], json: [503, 200] });

      const [staleBalancer, probeBalancer, httpBalancer] = [await balance(), await balance(), await balance()];
      const [stale, probe, http] = [
        unaryClient(staleBalancer.endpoint),
        rawClient(probeBalancer.endpoint),
        httpClient(httpBalancer.endpoint),
      ];
      for (let round = 0; round < 3; round++) {
        if (round === 1) await pause(NEW_CONNECTION_MS);
        await stale.call('GetData', { path: '/', call: { allow_read_only: true } });
        await expect(stale.call('GetData', { path: '/grpc', call: { allow_read_only: true } })).rejects.toMatchObject({ reason: 'NONODE' });
        expect(await rawCall(probe, '/grpc.health.v1.Health/Check')).toBe(status.OK);
        expect(await rawCall(probe, '/grove.v1.MaintenanceService/Status')).toBe(status.OK);
        expect(await http('POST', `${SERVICE}/GetData`, { path: '/', call: { allowReadOnly: true } })).toBe(200);
      }
      expect([staleBalancer, probeBalancer, httpBalancer].map(({ accepted }) => accepted)).toEqual([1, 1, 1]);
    });
  },
  90_000,
);
