import { SessionKeepalives } from './session-keepalives';

test('rounds over 50,000 streams stay on time if ticks are slow, and stop after the backlog', () => {
  let nowMs = 0;
  const deferred: (() => void)[] = [];
  const visitsMs: number[] = [];
  const streams = new Map(Array.from({ length: 50_000 }, (_, id) => [id, { keepAlive: (): void => undefined }]));
  streams.set(-1, { keepAlive: () => void visitsMs.push(nowMs) });
  const keepalives = new SessionKeepalives(streams, { nowMs: () => nowMs, defer: (callback) => void deferred.push(callback) });
  for (; nowMs < 10_000; nowMs += 40) {
    if (nowMs % 200 === 0) keepalives.poll(nowMs === 1_000);
    deferred.shift()?.();
  }
  expect(visitsMs).toEqual([1_600, 2_200, 2_800, 3_400, 4_000, 4_600]);
});
