import type { CopyState } from '@grove/migration/copy/copy-state';
import { divergenceProblems, stoppedLine } from './copy-report';

function tallyOf(changed: string[], unreadable: string[]): CopyState {
  const diverged = (kind: string): string[] => (kind === 'changed' ? changed : unreadable);
  return { znodes: 8, bytes: 10, occupied: [], deletes: false, diverged } as unknown as CopyState;
}

test('a stopped copy reports the znodes that differ or could not be compared', () => {
  const tally = tallyOf(['/a', '/a/b'], ['/secret']);
  expect(stoppedLine('9', tally)).toBe(
    'stopped at zxid 9, 8 znodes, 10 bytes; 2 znodes differ in the target, and 1 znode could not be compared',
  );
  expect(divergenceProblems(tally, '/app')).toEqual([
    expect.stringContaining('2 znodes are now missing or different in the target: /app/a, /app/a/b.'),
    expect.stringMatching(/may not read 1 znode .*: \/app\/secret\./),
  ]);
});

test('a copy that is in sync has no problems', () => {
  const tally = tallyOf([], []);
  expect(stoppedLine('9', tally)).toBe('stopped in sync at zxid 9, 8 znodes, 10 bytes');
  expect(divergenceProblems(tally, '/app')).toEqual([]);
});
