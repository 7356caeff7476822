import { credentials } from '@grpc/grpc-js';
import { connect } from './index';
import { hostAndPort } from './session-stream';
import { FakeServer } from './testing/fake-server';

test.each([
  ['replica.test:7410', { host: 'replica.test', port: 7410 }],
  ['[fd00::7]:7410', { host: 'fd00::7', port: 7410 }],
  ['replica.test', null],
  ['dns:///replica.test:7410', null],
  ['unix:/run/grove', null],
  ['replica.test:99999', null],
])('parses %s as %j', (endpoint, expected) => {
  expect(hostAndPort(endpoint)).toEqual(expected);
});

test('opens a session with endpoints and credentials that only grpc-js supports', async () => {
  const server = new FakeServer();
  const endpoint = await server.listen();
  try {
    for (const options of [{ endpoints: [`dns:///${endpoint}`] }, { endpoints: [endpoint], credentials: credentials.createInsecure() }]) {
      const client = await connect(options);
      expect(await client.exists('/nothing')).toBeNull();
      await client.close();
    }
  } finally {
    server.stop();
  }
});

test('a small result from a large frame stays valid and retains only a few kilobytes', async () => {
  const server = new FakeServer();
  const client = await connect({ endpoints: [await server.listen()] });
  try {
    await client.create('/a', 'x'.repeat(100));
    const responses = await Promise.all(Array.from({ length: 500 }, () => client.getData('/a')));
    for (const { data } of responses) {
      expect(String(data)).toBe('x'.repeat(100));
      expect(data.buffer.byteLength).toBeLessThanOrEqual(8 * 1024);
    }
    await client.close();
  } finally {
    server.stop();
  }
});
