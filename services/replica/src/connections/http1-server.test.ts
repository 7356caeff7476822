import { createServer, connect, type AddressInfo, type Server, type Socket } from 'node:net';
import { ReassemblyBudget } from '@grove/http2';
import { Http1Server } from './http1-server';

const options = { messageBytesMax: 1_000, preallocatedBytesMax: 1_000, unfinished: new ReassemblyBudget(5_000) };
const times = { headersTimeout: 100, requestTimeout: 200, keepAliveTimeout: 100, connectionsCheckingInterval: 20 };

describe('HTTP/1.1 server', () => {
  let http1: Http1Server;
  let listener: Server;
  const sockets: Socket[] = [];
  const taken: string[] = [];

  beforeEach(async () => {
    taken.length = 0;
    http1 = new Http1Server(options, times);
    const take = (socket: Socket): void =>
      http1.take(socket, (call, headers) => {
        taken.push(headers.get(':path') ?? '');
        call.takeBody();
        const respond = (text: string): void => {
          call.sendHeaders([{ name: ':status', value: '200' }]);
          call.sendBytes(Buffer.from(text));
          call.end();
        };
        return {
          onMessage: (body) => respond(`got ${body.length}`),
          onFault: (fault) => respond(fault),
          onEnd: () => undefined,
          onLost: () => taken.push('lost'),
        };
      });
    // The server's timeouts start in `take`. Wait for the request first, so that they cannot expire before it has been read.
    listener = createServer((socket) =>
      socket.once('data', (bytes: Buffer) => {
        socket.pause().unshift(bytes);
        take(socket);
        socket.resume();
      }),
    );
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  });

  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
    http1.close();
    listener.close();
  });

  /** Opens a connection and sends `text`. The returned `closed` promise resolves to everything received before the connection closed. */
  function sendRaw(text: string): { socket: Socket; received: () => string; closed: Promise<string> } {
    const socket = connect((listener.address() as AddressInfo).port, '127.0.0.1', () => socket.write(text));
    sockets.push(socket);
    let received = '';
    socket.on('data', (bytes) => (received += bytes.toString()));
    socket.on('error', () => undefined);
    return { socket, received: () => received, closed: new Promise((resolve) => socket.on('close', () => resolve(received))) };
  }

  function exchange(text: string): Promise<string> {
    return sendRaw(text).closed;
  }

  test.each([
    ['a head', 'POST / HTTP/1.1\r\nHost: a\r\n', []],
    ['a body', 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nabc', ['/', 'lost']],
  ])('closes the connection if %s never completes', async (_description, text, expectedResponse) => {
    expect(await exchange(text)).toContain('408 Request Timeout');
    expect(taken).toEqual(expectedResponse);
    expect(options.unfinished.bytes).toBe(0);
  });

  test('closes an idle connection after the keep-alive timeout', async () => {
    expect(await exchange('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc')).toMatch(/200 OK[^]*got 3/);
  });

  test('reports oversized bodies and bounds the memory for incomplete ones', async () => {
    const head = 'POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n';
    const chunk = `1f4\r\n${'x'.repeat(500)}\r\n`;
    expect(await exchange(`${head}${chunk}${chunk}${chunk}0\r\n\r\n`)).toContain('too long');
    options.unfinished.bytes = 4_500;
    expect(await exchange(`${head}${chunk}0\r\n\r\n`)).toContain('no room');
    options.unfinished.bytes = 0;
  });

  test('responds with Connection: close while draining, and closes idle connections on close', async () => {
    http1.close();
    // Use the production timeouts.
    http1 = new Http1Server(options);
    const request = 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n';
    const [pooled, idle] = [sendRaw(request), sendRaw(request)];
    const busy = sendRaw('POST /busy HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nab');
    const isBegun = (): boolean => taken.includes('/busy') && [pooled, idle].every(({ received }) => received().includes('got 0'));
    while (!isBegun()) await new Promise((resolve) => setTimeout(resolve, 2));
    let isDrained = false;
    http1.drain(() => (isDrained = true));
    pooled.socket.write(request);
    expect(await pooled.closed).toMatch(/Connection: keep-alive[^]*got 0[^]*Connection: close[^]*got 0/);
    expect(isDrained).toBe(false);
    busy.socket.write('c');
    expect(await busy.closed).toMatch(/Connection: close[^]*got 3/);
    expect(isDrained).toBe(true);
    expect(idle.socket.closed).toBe(false);
    http1.close();
    expect(await idle.closed).not.toContain('Connection: close');
  });

  test('ignores pipelined requests after a Connection: close response', async () => {
    http1.disableKeepAlive();
    const request = (path: string): string => `POST ${path} HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n`;
    expect(await exchange(request('/first') + request('/second'))).toContain('got 0');
    expect(taken).toEqual(['/first']);
  });
});
