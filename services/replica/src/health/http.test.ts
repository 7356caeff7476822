import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { httpEndpoints, type HttpSources } from './http';

test.each([
  ['GET /metrics', /200 OK[^]*up 1$/],
  ['GET http://grove:7430/metrics?a', /200 OK[^]*up 1$/],
  ['HEAD /metrics', /content-length: 4\r[^]*\r\n\r\n$/],
  ['OPTIONS *', /200 OK[^]*allow: GET, HEAD, OPTIONS/],
  ['PUT /metrics', /405 [^]*allow: GET, HEAD, OPTIONS/],
])('%s is answered after the client has half-closed', async (line, expected) => {
  const endpoints = httpEndpoints({ metrics: () => setTimeout(20, { contentType: 'text/plain', text: 'up 1' }) } as HttpSources);
  const socket = connect(await endpoints.listen('127.0.0.1', 0), '127.0.0.1');
  const response = await text(socket.end(`${line} HTTP/1.1\r\nHost: a\r\n\r\n`));
  endpoints.close();
  expect(response).toMatch(expected);
});

test('a health probe succeeds even if idle connections have reached the connection limit', async () => {
  const refused = jest.fn();
  const endpoints = httpEndpoints({} as HttpSources, refused, 2);
  const port = await endpoints.listen('127.0.0.1', 0);
  const oldest = connect(port, '127.0.0.1').resume();
  await once(oldest, 'connect');
  const newer = connect(port, '127.0.0.1');
  await once(newer, 'connect');
  const closed = once(oldest, 'close');
  expect((await fetch(`http://127.0.0.1:${port}/livez`)).status).toBe(200);
  await closed;
  expect(refused.mock.calls).toEqual([['open_files']]);
  newer.destroy();
  endpoints.close();
});
