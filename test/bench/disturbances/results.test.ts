import type { Outcome } from './holders';
import { disturbancesTable, rowsOf, type Measurement } from './results';

function measurement(target: string, ...outcomes: Partial<Outcome>[]): Measurement {
  const undisturbed = { lostLeaderships: 0, disconnects: 0, failedWrites: 0, slowestWriteMs: 1 };
  return { fault: 'a stall', target, outcomes: outcomes.map((outcome) => ({ ...undisturbed, ...outcome })) };
}

test('the table shows a disturbance that occurred in only one round', () => {
  const rows = rowsOf([
    measurement('grove', {}, {}),
    measurement('grove', { lostLeaderships: 1, disconnects: 2 }, { disconnects: 1, failedWrites: 4, slowestWriteMs: 1_500 }),
    measurement('grove', {}, {}),
    measurement('zookeeper', {}, { slowestWriteMs: 30 }),
  ]);
  const lines = disturbancesTable(rows).split('\n');
  expect(lines.map((line) => line.split(/ {2,}/))).toEqual([
    ['fault', 'target', 'rounds', 'lost leaderships', 'disconnects', 'failed writes', 'slowest write'],
    ['a stall', 'grove', '3', '1', '3', '4', '1,500 ms'],
    ['', 'zookeeper', '1', '0', '0', '0', '30.0 ms'],
  ]);
});
