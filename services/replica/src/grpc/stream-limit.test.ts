import { StreamLimit } from './stream-limit';

function acquire(limit: StreamLimit, address: string, count: number): (() => void)[] {
  return Array.from({ length: count }, () => limit.tryAcquire({ identities: [`ip:${address}`] })).filter((release) => release !== null);
}

test('if one client holds most streams, others may exceed the limit by a tenth', () => {
  const logger = { log: jest.fn() };
  const limit = new StreamLimit(100, logger);
  const flood = acquire(limit, '10.0.0.1', 200);
  expect(flood).toHaveLength(100);
  expect(acquire(limit, '10.0.0.2', 200)).toHaveLength(10);
  expect(logger.log.mock.calls).toEqual([['warn', limit.refusal, { mostStreams: 'ip:10.0.0.1', suppressed: 0 }]]);
  flood.pop()?.();
  expect(acquire(limit, '10.0.0.1', 1)).toHaveLength(0);
  for (const release of flood) release();
  expect(acquire(limit, '10.0.0.3', 40)).toHaveLength(40);
  expect(acquire(limit, '10.0.0.4', 200)).toHaveLength(50);
  expect(acquire(limit, '10.0.0.5', 1)).toHaveLength(0);
});
