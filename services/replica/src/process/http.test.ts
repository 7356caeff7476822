import { once } from 'node:events';
import { connect } from 'node:net';
import { HttpEndpoints, type HttpSources } from './http';

test('a health probe succeeds even if idle connections have reached the connection limit', async () => {
  const endpoints = new HttpEndpoints({} as HttpSources, 2);
  const port = await endpoints.listen('127.0.0.1', 0);
  const oldest = connect(port, '127.0.0.1').resume();
  await once(oldest, 'connect');
  const newer = connect(port, '127.0.0.1');
  await once(newer, 'connect');
  const closed = once(oldest, 'close');
  expect((await fetch(`http://127.0.0.1:${port}/livez`)).status).toBe(200);
  await closed;
  newer.destroy();
  endpoints.close();
});
