import { randomUUID } from 'node:crypto';
import { connect as connectTcp } from 'node:net';
import { connect } from '@grove/typescript';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const DENIED_WRITES = 200;
const DATA = Buffer.from('x');

async function useSession(cluster: GroveCluster): Promise<void> {
  await using client = await connect({ endpoints: cluster.endpoints() });
  await client.create('/read-only', DATA, { acl: [{ identity: { scheme: 'world', id: 'anyone' }, rights: 1 }] });
  await Promise.allSettled(Array.from({ length: DENIED_WRITES }, () => client.setData('/read-only', DATA)));
  await Promise.allSettled([client.getData('/read-only'), client.getData('/missing'), client.create('/read-only', DATA)]);
}

async function useUnaryCalls(cluster: GroveCluster): Promise<void> {
  const client = new UnaryClient(cluster.endpoint(1));
  await Promise.allSettled([client.getData('/read-only'), client.setData('/read-only', DATA)]);
  client.close();
}

async function useHttp(cluster: GroveCluster): Promise<void> {
  const send = async (method: string, path: string, body: string | null = null, more = {}): Promise<string> => {
    const headers = { 'content-type': 'application/json', ...more };
    return (await fetch(`http://${cluster.endpoint(1)}${path}`, { method, body, headers })).text();
  };
  const service = '/grove.v1.CoordinationService';
  await send('POST', `${service}/SetData`, '{"path":"/read-only"}');
  await send('POST', `${service}/Exists`, '{"path":"/read-only"}');
  await send('POST', `${service}/Exists`, '{');
  await send('POST', `${service}/Delete`, '{}', { 'content-type': 'text/plain' });
  await send('POST', `${service}/Sync`, '{}', { 'grove-cluster-id': randomUUID() });
  await send('POST', `${service}/Invented`, '{}');
  await send('PUT', '/v1/nodes/read-only', 'x');
  await send('PUT', '/v1/nodes/read-only?invented', 'x');
  await send('GET', '/v1/nodes/read-only');
  await send('GET', '/v1/nodes/missing');
  await send('PATCH', '/v1/nodes/read-only');
}

async function useZooKeeperPort(cluster: GroveCluster): Promise<void> {
  const socket = connectTcp(Number(cluster.zooKeeperEndpoints()[0]?.split(':')[1]), '127.0.0.1');
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined).on('close', () => client.closed());
  await client.connect({ timeoutMs: 20_000 });
  await client.request({ type: 'setData', path: '/read-only', data: DATA, version: -1 });
  await client.request({ type: 'getData', path: '/read-only', watch: false });
  await client.request({ type: 'auth', scheme: 'invented', proof: DATA });
  socket.destroy();
}

const expected = {
  'session Session OK': 1,
  'session Create OK': 1,
  'session SetData NOAUTH': DENIED_WRITES,
  'session GetData OK': 1,
  'session GetData NONODE': 1,
  'session Create NODEEXISTS': 1,
  'session Close OK': 1,
  'grpc GetServerInfo OK': 1,
  'grpc GetData OK': 1,
  'grpc SetData NOAUTH': 1,
  'connect SetData NOAUTH': 1,
  'connect Exists OK': 1,
  'connect Exists INVALID_ARGUMENT': 1,
  'connect Delete INVALID_ARGUMENT': 1,
  'connect Sync WRONGCLUSTER': 1,
  'connect unknown UNIMPLEMENTED': 1,
  'http PUT NOAUTH': 1,
  'http PUT BADARGUMENTS': 1,
  'http GET OK': 1,
  'http GET NONODE': 1,
  'http unknown BADARGUMENTS': 1,
  'zookeeper Session OK': 1,
  'zookeeper SetData NOAUTH': 1,
  'zookeeper GetData OK': 1,
  'zookeeper AddAuth AUTHFAILED': 1,
};

test.each([0, 1])(
  'each request is counted once, by protocol, operation and result, with %i client workers',
  async (workers) => {
    await withCluster({ name: 'request-metrics', replicas: 1, zooKeeper: true, flags: { 'client-workers': workers } }, async (cluster) => {
      for (const use of [useSession, useUnaryCalls, useZooKeeperPort, useHttp]) await use(cluster);
      const metrics = await until('the last request is reported', 20_000, async () => {
        const text = await (await fetch(cluster.httpUrl(1, '/metrics'))).text();
        if (!text.includes('protocol="http",operation="unknown"')) throw new Error(text);
        return text;
      });
      const samples = [...metrics.matchAll(/^grove_requests_total\{protocol="(\w+)",operation="(\w+)",result="(\w+)"\} (\d+)$/gm)];
      expect(Object.fromEntries(samples.map((sample) => [sample.slice(1, 4).join(' '), Number(sample[4])]))).toEqual(expected);
      // Two reads in the session, one on ZooKeeper's port, one unary call, one JSON call and two GETs.
      expect(metrics).toMatch(/^grove_read_latency_seconds_count 7$/m);
      expect(metrics).toMatch(/^grove_build_info\{version="\d+\.\d+\.\d+[^"]*"\} 1$/m);
    });
  },
  60_000,
);
