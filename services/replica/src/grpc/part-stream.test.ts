import { Client, credentials, Metadata, type ClientReadableStream, type ServiceError } from '@grpc/grpc-js';
import type { MembershipCall, PartSink } from '@grove/engine';
import { createMetrics, type Metrics } from '../telemetry';
import { ErrorCode, GrpcStatus, type SavedSnapshotHeader, encodeMessage, decodeMessage } from '@grove/wire';
import { readConfiguration } from '../configuration/configuration';
import { SystemClock } from '../process/clock';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { version } from '../version';
import { ClientServer } from './client-server';

const identity = (bytes: Buffer): Buffer => bytes;
const MIB = 1024 * 1024;
const request = encodeMessage('SaveSnapshotRequest', {
  call: {
    sessionId: 5,
    sessionSecret: Buffer.from('secret'),
    linearizable: false,
    minZxid: 0,
    credentials: [{ scheme: 'digest', credential: Buffer.from('super:secret') }],
  },
});
const header: SavedSnapshotHeader = {
  zxid: 7,
  timeMs: 1_700_000_000_000,
  digest: '00ff00ff00ff00ff',
  znodes: 3,
  sessions: 1,
  cluster: 'grove',
  clusterId: 'b',
  earlierClusterIds: ['', 'a'],
  featureLevel: 2,
  members: [{ replica: 1, voter: true, peerAddress: 'r1:7420', clientAddress: 'r1:7410', incarnation: 'i' }],
  bytes: 6,
  version: '',
};

/** Records calls to `saveSnapshot`. */
class SavingEngine extends FakeEngine {
  readonly savers: { readonly call: MembershipCall; readonly sink: PartSink; isCancelled: boolean }[] = [];

  override saveSnapshot(call: MembershipCall, sink: PartSink): { cancel(): void } {
    const saver = { call, sink, isCancelled: false };
    this.savers.push(saver);
    return {
      cancel: () => {
        saver.isCancelled = true;
      },
    };
  }
}

describe('a response streamed in parts', () => {
  let engine: SavingEngine;
  let metrics: Metrics;
  let server: ClientServer;
  let client: Client;

  beforeEach(async () => {
    const configured = readConfiguration(['--replica', '1', '--members', '1=127.0.0.1:7421', '--data-dir', 'unused'], {}, '', '0');
    if (configured.type !== 'configuration') throw new Error('configuration');
    engine = new SavingEngine();
    metrics = createMetrics(() => null);
    server = new ClientServer(engine, configured.configuration, new SystemClock(), metrics);
    client = new Client(`127.0.0.1:${await server.port.listen('127.0.0.1', 0)}`, credentials.createInsecure());
  });

  afterEach(async () => {
    client.close();
    metrics.stop();
    await server.close(0);
  });

  const save = (message: Uint8Array): ClientReadableStream<Buffer> =>
    client.makeServerStreamRequest(
      '/grove.v1.MaintenanceService/SaveSnapshot',
      identity,
      identity,
      Buffer.from(message),
      new Metadata(),
      {},
    );

  async function until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
  }

  async function saver() {
    await until(() => engine.savers.length > 0);
    const [first] = engine.savers;
    if (first === undefined) throw new Error('nobody');
    return first;
  }

  test('passes on the caller, forwards the parts unchanged and adds the version to the header', async () => {
    const parts: unknown[] = [];
    const stream = save(request);
    stream.on('data', (part: Buffer) => parts.push(decodeMessage('SaveSnapshotResponse', part)));
    const ended = new Promise((resolve) => stream.once('end', resolve));
    const { call, sink } = await saver();
    expect(call).toMatchObject({ sessionId: 5, caller: { identities: ['ip:127.0.0.1'] }, credentials: [{ scheme: 'digest' }] });
    sink.send(encodeMessage('SaveSnapshotResponse', { header }));
    sink.send(encodeMessage('SaveSnapshotResponse', { chunk: Buffer.from('abcdef') }));
    sink.send(encodeMessage('SaveSnapshotResponse', { end: { chunks: 1, bytes: 6 } }));
    sink.end(ErrorCode.OK, '');
    await ended;
    expect(parts).toEqual([{ header: { ...header, version } }, { chunk: Buffer.from('abcdef') }, { end: { chunks: 1, bytes: 6 } }]);
  });

  test('ends with the error code on failure, and rejects a malformed request', async () => {
    const failure = (stream: ClientReadableStream<Buffer>): Promise<ServiceError> => {
      stream.resume();
      return new Promise((resolve) => stream.once('error', resolve));
    };
    const refused = failure(save(request));
    (await saver()).sink.end(ErrorCode.NOAUTH, 'the superuser alone');
    expect(await refused).toMatchObject({ code: GrpcStatus.PERMISSION_DENIED, details: 'NOAUTH: the superuser alone' });
    expect(await failure(save(Buffer.from([0xff, 0xff])))).toMatchObject({ code: GrpcStatus.INVALID_ARGUMENT });
    expect(engine.savers).toHaveLength(1);
  });

  test('reports unread data as backlog, and is cancelled if the client disconnects', async () => {
    const stream = save(request);
    stream.on('error', () => undefined);
    stream.pause();
    const first = await saver();
    // Send more than the client, server and kernel can buffer.
    for (let n = 0; n < 64; n += 1) first.sink.send(encodeMessage('SaveSnapshotResponse', { chunk: Buffer.alloc(MIB) }));
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(first.sink.backlogBytes()).toBeGreaterThan(MIB);
    expect(first.isCancelled).toBe(false);
    stream.cancel();
    await until(() => first.isCancelled);
  });
});
