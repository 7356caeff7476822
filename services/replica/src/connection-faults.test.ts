import { once } from 'node:events';
import { ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { Client, credentials, status } from '@grpc/grpc-js';
import { CallbackQueue, MemoryKeyValueStore, MemoryTailMarkerFile } from '@grove/storage';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { readConfiguration } from './configuration/configuration';
import { Http1Call } from './connections/http1-call';
import { createFeatures } from './features';
import { GrpcCall } from './grpc/grpc-call';
import { JsonThread } from './json-thread';
import { Replica, type BoundPorts } from './lifecycle';
import { encodeHello, pathOfChannel } from './peers/peer-protocol';
import { PeerServer } from './peers/peer-server';
import { FakeEngine } from './testing/fake-engine.testkit';
import { SilentLogger } from './testing/silent-logger.testkit';
import { AddressLimit } from './connections/address-limit';
import { ReplyTranslation } from './zookeeper/reply-translation';
import { ConnectionStatistics } from './zookeeper/statistics';

const GET_DATA = '/grove.v1.CoordinationService/GetData';
let engine: FakeEngine;
let replica: Replica;
let logger: SilentLogger;
let ports: BoundPorts;
let exited: Promise<number>;
let exit: jest.Mock;

function planted(): never {
  throw new Error('planted');
}

beforeEach(async () => {
  const flags = '--replica 1 --members 1=127.0.0.1:9200 --data-dir unused --client-port 0 --peer-port 0 --http-port 0';
  const result = readConfiguration(`${flags} --zookeeper --zookeeper-port 0`.split(' '), {}, '', '0');
  if (result.type !== 'configuration') throw new Error('invalid configuration');
  const disk = { schedule: new CallbackQueue().schedule, random: () => 0 };
  const stores = {
    log: new MemoryKeyValueStore(disk),
    snapshots: new MemoryKeyValueStore(disk),
    tailMarker: new MemoryTailMarkerFile(disk),
  };
  engine = new FakeEngine();
  logger = new SilentLogger();
  exited = new Promise((resolve) => (exit = jest.fn(resolve)));
  replica = new Replica(
    result.configuration,
    { openStores: () => Promise.resolve(stores), createEngine: () => engine, createFeatures, exit },
    logger,
  );
  ports = await replica.start();
});

afterEach(async () => {
  jest.restoreAllMocks();
  await replica.stop();
});

/** Makes a gRPC call and returns its status code. */
function grpc(port: number, path: string, request: Uint8Array): Promise<number> {
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
  const bytes = (message: Buffer): Buffer => message;
  return new Promise((resolve) => {
    client.makeUnaryRequest(path, bytes, bytes, Buffer.from(request), (error) => {
      client.close();
      resolve(error?.code ?? status.OK);
    });
  });
}

const read = (): Promise<number> => grpc(ports.clientPort, GET_DATA, Buffer.from('\n\x02/a'));
const greet = (): Promise<number> =>
  grpc(
    ports.peerPort,
    pathOfChannel.control,
    encodeHello({ replica: 2, cluster: 'grove', featureLevel: 1, incarnation: 'a', process: 'p' }),
  );
const json = (): Promise<Response> =>
  fetch(`http://127.0.0.1:${ports.clientPort}${GET_DATA}`, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' });

/** Starts a ZooKeeper session and resolves when the replica has closed the connection. */
function zooKeeperUntilClosed(): Promise<unknown> {
  const socket = connect(ports['zooKeeperPort'] ?? 0, '127.0.0.1').resume();
  void new TestConnection((bytes) => socket.write(bytes)).connect();
  return once(socket, 'close').catch(() => undefined);
}

const faults: Record<string, () => Promise<unknown>> = {
  'starting a gRPC call': async () => {
    jest.spyOn(GrpcCall.prototype, 'begin').mockImplementationOnce(planted);
    expect(await read()).not.toBe(status.OK);
  },
  'responding to a gRPC call, with the engine on the stack': async () => {
    jest.spyOn(GrpcCall.prototype, 'write').mockImplementationOnce(planted);
    expect(await read()).toBe(status.INTERNAL);
  },
  'starting an HTTP/1.1 call': async () => {
    jest.spyOn(Http1Call.prototype, 'headers').mockImplementationOnce(planted);
    await expect(json()).rejects.toThrow('fetch failed');
  },
  'converting JSON': async () => {
    jest.spyOn(JsonThread.prototype, 'convert').mockImplementationOnce(planted);
    await expect(json()).rejects.toThrow('fetch failed');
  },
  'responding on the HTTP port': async () => {
    jest.spyOn(ServerResponse.prototype, 'writeHead').mockImplementationOnce(planted);
    await expect(fetch(`http://127.0.0.1:${ports.httpPort}/livez`)).rejects.toThrow('fetch failed');
  },
  'accepting a ZooKeeper connection': () => {
    jest.spyOn(AddressLimit.prototype, 'admits').mockImplementationOnce(planted);
    return zooKeeperUntilClosed();
  },
  'reading ZooKeeper requests': () => {
    jest.spyOn(ConnectionStatistics.prototype, 'received').mockImplementationOnce(planted);
    return zooKeeperUntilClosed();
  },
  'translating a ZooKeeper response': async () => {
    jest.spyOn(ReplyTranslation.prototype, 'translate').mockImplementationOnce(planted);
    const closed = zooKeeperUntilClosed();
    await engine.until(() => engine.streams.length === 1);
    engine.streams[0]?.sink.send(new Uint8Array(0));
    await closed;
  },
  'greeting a peer': async () => {
    jest.spyOn(PeerServer.prototype, 'hello').mockImplementationOnce(planted);
    expect(await greet()).not.toBe(status.OK);
  },
};

test.each(Object.entries(faults))('an exception while %s is logged and leaves the replica serving', async (_name, provoke) => {
  await provoke();
  expect(await read()).toBe(status.OK);
  expect(exit).not.toHaveBeenCalled();
  expect(logger.lines.filter(({ level }) => level === 'error')).toMatchObject([{ fields: { reason: 'planted' } }]);
});

const engineFaults: Record<string, () => Promise<unknown>> = {
  'a unary call': () => {
    engine.call = planted;
    return read();
  },
  'a session stream': () => {
    engine.openStream = () => ({ receive: planted, disconnected: () => undefined });
    return zooKeeperUntilClosed();
  },
  "a peer's greeting": () => {
    engine.peerStatusOf = planted;
    return greet();
  },
};

test.each(Object.entries(engineFaults))('an exception inside the engine during %s is fatal', async (_name, provoke) => {
  await provoke();
  expect(await exited).toBe(1);
  expect(logger.lines).toContainEqual({ level: 'error', message: 'fatal: uncaught exception', fields: { error: 'planted' } });
});
