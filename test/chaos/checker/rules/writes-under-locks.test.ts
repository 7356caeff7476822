import { GUARDED_LOCK, GUARDED_WRITES, checkWritesUnderLocks, type GuardedChange } from './writes-under-locks';

const write = (zxid: number): GuardedChange => ({ type: 'created', path: `${GUARDED_WRITES}/java~1~node~000000000${zxid}`, zxid });
const release = (zxid: number): GuardedChange => ({ type: 'deleted', path: `${GUARDED_LOCK}/node`, zxid });

test.each<[string, GuardedChange[], string[]]>([
  ['a write before the release', [write(1), release(2)], []],
  ['a write after the release', [release(0), write(1)], ['its lock node was deleted']],
  ['a write that is applied twice', [write(1), write(2), release(3)], ['applied twice']],
  ['a lost write', [release(2)], ['not applied']],
])('evaluates %s', (_, changes, expected) => {
  expect(checkWritesUnderLocks(changes, [write(1).path])).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
});
