import { once } from 'node:events';
import { SupervisedChild } from './supervised-child';

const running = (script: string, execPath = process.execPath) => new SupervisedChild('unused', [], { execPath, execArgv: ['-e', script] });

test('delivers commands, and reports the exit code', async () => {
  const child = running('process.on("message", ({ code }) => process.exit(code))');
  child.send({ code: 3 });
  expect(await Promise.all([child.ended, child.closed])).toEqual(['exit code 3', 'exit code 3']);
});

test('logs what the process writes to standard error', async () => {
  const log = jest.fn();
  const child = running('console.error("failed")');
  child.logStderr({ log }, 'the child');
  await child.closed;
  expect(log.mock.calls).toEqual([['error', 'the child wrote to stderr', { output: 'failed\n' }]]);
});

test('reports a process that cannot start', async () => {
  const child = running('', `${__filename}.missing`);
  child.send({});
  expect(await child.closed).toContain('ENOENT');
});

test('kills a process only after it stops answering heartbeats', async () => {
  jest.useFakeTimers({ doNotFake: ['nextTick'] });
  const child = running('process.on("message", (beat) => process.send(beat))');
  child.expectHeartbeats(1_000, 2, {});
  for (let beat = 0; beat < 5; beat += 1) {
    jest.advanceTimersByTime(1_000);
    await once(child.process, 'message');
  }
  expect(child.process.killed).toBe(false);
  jest.advanceTimersByTime(3_000);
  expect(await child.ended).toBe('unresponsive');
  jest.useRealTimers();
});
