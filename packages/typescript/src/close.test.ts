import { GroveClient } from './index';
import { scriptedSession } from './testing/fake-replica';

beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick'] }));
afterEach(() => jest.useRealTimers());

test('close waits while writes are answered, and each write that it abandons reports the numbers', async () => {
  const { clock, transport, core } = scriptedSession({ endpoints: ['a:1'], maxInFlight: 2 });
  core.start();
  const replica = transport.last.started().flush();
  const client = new GroveClient(core, { endpoints: [] });
  const outcomes = Array.from({ length: 6 }, () => client.delete('/a').then(() => 'applied', String));
  const closed = client.close();
  for (const at of [0, 1, 2]) {
    clock.runDeferred();
    jest.advanceTimersByTime(4_000);
    replica.answer(replica.requests[at], 11 + at, { type: 'delete' }).flush();
  }
  clock.runDeferred();
  jest.advanceTimersByTime(5_500);
  await closed;
  const detail = '/a: the client was closed before the cluster responded (writes with an unknown outcome: 2; never sent: 1)';
  const failures = ['OUTCOMEUNKNOWN', 'OUTCOMEUNKNOWN', 'CONNECTIONLOSS'].map((name) => `${name}: ${name}: ${detail}`);
  expect(await Promise.all(outcomes)).toEqual(['applied', 'applied', 'applied', ...failures]);
});
