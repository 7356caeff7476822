import { Keepalive } from './keepalive';

test('keeps pinging while the ACK waits behind incoming data, so that the sender receives something', () => {
  jest.useFakeTimers();
  const [ping, lost] = [jest.fn(), jest.fn()];
  const keepalive = new Keepalive(1_000, 2_000, ping, lost);
  for (let second = 0; second < 10; second += 1) {
    jest.advanceTimersByTime(1_000);
    keepalive.hasReceived = true;
  }
  expect([ping.mock.calls.length, lost.mock.calls.length]).toEqual([10, 0]);
  jest.advanceTimersByTime(4_000);
  expect(lost).toHaveBeenCalledTimes(1);
  keepalive.stop();
  jest.useRealTimers();
});

test('leaves the pings to a peer that sends its own, and still detects its loss', () => {
  jest.useFakeTimers();
  const [ping, lost] = [jest.fn(), jest.fn()];
  const keepalive = new Keepalive(1_000, 2_000, ping, lost);
  for (let second = 0; second < 10; second += 1) {
    keepalive.onPing();
    jest.advanceTimersByTime(1_000);
  }
  expect(ping).not.toHaveBeenCalled();
  jest.advanceTimersByTime(2_100);
  expect(lost).toHaveBeenCalledTimes(1);
  keepalive.stop();
  jest.useRealTimers();
});

test('waits for the output that is ahead of a ping, but not for output that an earlier ping has followed', () => {
  jest.useFakeTimers();
  const lost = jest.fn();
  const keepalive = new Keepalive(20_000, 5_000, jest.fn(), lost, () => 12_000);
  jest.advanceTimersByTime(36_000);
  keepalive.onPong();
  jest.advanceTimersByTime(8_500);
  expect(lost).not.toHaveBeenCalled();
  jest.advanceTimersByTime(1_000);
  expect(lost).toHaveBeenCalledTimes(1);
  keepalive.stop();
  jest.useRealTimers();
});
