import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { ReadScheduler } from '@grove/http2';
import type { Call, Method } from '../grpc/grpc-call';
import { CallRelay } from './call-relay';
import { RelayReader, RelayWriter } from './relay-records';
import { RelayedCalls } from './relayed-calls';

test.each([7, 1_000, 65_536])('records are reassembled from %i-byte chunks, even if the pipe retains written buffers', (size) => {
  const payloads = [0, 1, 100, 3 * size, 0, 5 * size, 2 * size, 2 * size].map((length) => randomBytes(length));
  const kept: Uint8Array[] = [];
  const writer = new RelayWriter((bytes) => kept.push(bytes) < 0);
  payloads.forEach((payload, n) => writer.add(n, ~n, payload));
  writer.flush();
  const read: unknown[] = [];
  const reader = new RelayReader((kind, call, payload) => read.push([kind, call, payloads[kind]?.equals(payload)]));
  const stream = Buffer.concat(kept);
  for (let at = 0; at < stream.length; at += size) {
    reader.push(stream.subarray(at, at + size));
    while (reader.next());
  }
  expect(read).toEqual(payloads.map((_, n) => [n, ~n, true]));
});

describe('a relayed call', () => {
  beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick'] }));
  afterEach(() => jest.useRealTimers());

  async function opened() {
    const [up, down] = [new PassThrough(), new PassThrough()];
    const worker = new CallRelay((bytes) => up.write(Buffer.from(bytes)));
    down.on('data', (chunk: Buffer) => worker.take(Buffer.from(chunk)));
    const handler = { onMessage: jest.fn(), onEnd: jest.fn(), onClose: jest.fn() };
    const method = jest.fn<ReturnType<Method>, [Call]>(() => handler);
    const replica = new RelayedCalls(up, down, new Map([['/m', method]]), new ReadScheduler(), () => undefined);
    const caller = {
      identities: ['x509:CN=a\nbearer'],
      authorization: { scheme: 'password', credential: Buffer.from('a:\n\xff', 'latin1') },
    };
    const outer = {
      caller,
      write: jest.fn<undefined, Parameters<Call['write']>>(),
      end: jest.fn(),
      fail: jest.fn(),
      abort: jest.fn(),
      drainConnection: jest.fn(),
    };
    const client = worker.method('/m')(outer);
    await jest.runAllTimersAsync();
    const inner = method.mock.lastCall?.[0];
    if (inner === undefined) throw new Error('the method was not called');
    return { replica, handler, outer, inner, client };
  }

  test('preserves the caller and the failure status', async () => {
    const { inner, outer } = await opened();
    const failure = { code: 5, details: 'no /ä', status: Buffer.of(0, 255) };
    inner.fail(failure);
    await jest.runAllTimersAsync();
    expect(inner.caller).toEqual(outer.caller);
    expect(outer.fail).toHaveBeenCalledWith(failure);
  });

  test('counts a message as written only when it has left the worker', async () => {
    const { inner, outer } = await opened();
    const written = jest.fn();
    inner.write(Uint8Array.of(1), written);
    await jest.runAllTimersAsync();
    expect(written).not.toHaveBeenCalled();
    outer.write.mock.lastCall?.[1]?.();
    await jest.runAllTimersAsync();
    expect(written).toHaveBeenCalledTimes(1);
  });

  test.each(['aborted', 'its worker is lost'])('closes once and receives no more messages (%s)', async (scenario) => {
    const { inner, replica, client, handler } = await opened();
    client.onMessage(Buffer.of(1));
    client.onClose();
    if (scenario === 'aborted') inner.abort();
    else replica.closeAll();
    await jest.runAllTimersAsync();
    expect(handler.onClose).toHaveBeenCalledTimes(1);
    expect(handler.onMessage).not.toHaveBeenCalled();
  });
});
