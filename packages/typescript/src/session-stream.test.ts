import { credentials } from '@grpc/grpc-js';
import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { connect } from './index';
import { hostAndPort } from './session-stream';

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
  await using server = await TestServer.start();
  const { endpoint } = server;
  for (const options of [{ endpoints: [`dns:///${endpoint}`] }, { endpoints: [endpoint], credentials: credentials.createInsecure() }]) {
    await using client = await connect(options);
    expect(await client.exists('/nothing')).toBeNull();
  }
});
