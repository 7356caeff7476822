import type { CopyState } from '@grove/migration/dist/mirror/copy-state';
import { divergenceNotes, stoppedLine } from './copy-report';

function tallyOf(changed: string[], unreadable: string[], mayBeIncomplete = false): CopyState {
  const diverged = (kind: string): string[] => (kind === 'changed' ? changed : unreadable);
  return { znodes: 8, bytes: 10, occupied: [], deletes: false, mayBeIncomplete, diverged } as unknown as CopyState;
}

test('a stopped copy reports the znodes that differ or could not be compared', () => {
  const tally = tallyOf(['/a', '/a/b'], ['/secret']);
  expect(stoppedLine('9', tally)).toBe(
    'stopped at zxid 9, 8 znodes, 10 bytes; 2 znodes differ in the target, and 1 znode could not be compared',
  );
  expect(divergenceNotes(tally, '/app')).toEqual([
    expect.stringContaining('2 znodes are now missing or different in the target: /app/a, /app/a/b.'),
    expect.stringMatching(/may not read 1 znode .*: \/app\/secret\./),
  ]);
});

test('a copy that is in sync has no notes, and says if the access policy may hide znodes', () => {
  const tally = tallyOf([], [], true);
  expect(stoppedLine('9', tally)).toBe('stopped in sync at zxid 9, 8 znodes, 10 bytes, except for any znodes that the access policy hides');
  expect(divergenceNotes(tally, '/app')).toEqual([]);
});
