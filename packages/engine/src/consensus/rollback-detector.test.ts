import type { PeerIdentity } from '../ports';
import { RollbackDetector } from './rollback-detector';

const identity = (process: string, starts: number, term: number, lastIndex: number, incarnation = 'volume'): PeerIdentity => ({
  incarnation,
  process,
  dataDirProgress: { starts, term, lastIndex },
});

test('a normal restart is not a rollback', () => {
  const memory = new RollbackDetector();
  expect(memory.isRolledBack(2, identity('a', 1, 0, 0), 0)).toBe(false);
  memory.onLed(2, 3);
  expect(memory.isRolledBack(2, identity('b', 2, 3, 70), 0)).toBe(false);
  // The same process connects again.
  expect(memory.isRolledBack(2, identity('b', 2, 4, 90), 4)).toBe(false);
});

test('losing the newest journal records, or entries truncated by a later leader, is not a rollback', () => {
  const memory = new RollbackDetector();
  memory.isRolledBack(2, identity('a', 1, 4, 0), 4);
  for (const index of [80, 90, 90, 100]) memory.onAcknowledged(2, index);
  expect(memory.isRolledBack(2, identity('b', 2, 4, 80), 4)).toBe(false);
  expect(memory.isRolledBack(2, identity('c', 3, 5, 20), 4)).toBe(false);
  memory.endLeading();
  expect(memory.isRolledBack(2, identity('d', 4, 5, 20), 6)).toBe(false);
});

test.each([
  ['with a lower start count', identity('b', 4, 9, 99)],
  ['with the same start count as the last known process', identity('b', 5, 9, 99)],
  ['with a term below the one it led', identity('b', 6, 6, 99)],
  ['that lacks acknowledged entries', identity('b', 6, 9, 79)],
])('S61 detects a rolled-back data directory after any number of restarts: a directory %s', (_, older) => {
  const memory = new RollbackDetector();
  memory.isRolledBack(2, identity('a', 5, 6, 50), 0);
  memory.onLed(2, 7);
  for (const index of [80, 90, 100]) memory.onAcknowledged(2, index);
  expect(memory.isRolledBack(2, older, 9)).toBe(true);
  expect(memory.isRolledBack(2, identity('c', 50, 10, 200), 0)).toBe(true);
  // A new, empty data directory is not compared with the previous directory's history.
  expect(memory.isRolledBack(2, identity('d', 1, 0, 0, 'fresh'), 0)).toBe(false);
  expect(memory.isRolledBack(2, identity('e', 2, 0, 0, 'fresh'), 0)).toBe(false);
});

test('detects nothing if the peer does not report its progress counters', () => {
  const memory = new RollbackDetector();
  memory.isRolledBack(2, identity('a', 5, 6, 50), 0);
  expect(memory.isRolledBack(2, { incarnation: 'volume', process: 'b', dataDirProgress: null }, 9)).toBe(false);
});
