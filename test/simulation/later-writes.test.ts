import { ReferenceTree } from '@grove/tree/dist/testing/reference-tree';
import type { Operation } from '@grove/wire';
import type { RequestRecord } from './history';
import { LaterWrites } from './later-writes';

const data = new Uint8Array(0);
const create = (path: string): Operation => ({ type: 'create', path, data, kind: 'persistent', sequential: false });
const remove: Operation = { type: 'delete', path: '/a', version: null };
const set: Operation = { type: 'setData', path: '/a', data, version: null };

test.each<[string, Operation, Operation | null, boolean]>([
  ['rejects NONODE after its own later delete', remove, null, true],
  ['rejects a Stat that is newer than its own later write', create('/b'), set, true],
  ['allows an unchanged znode', create('/b'), null, false],
  ["allows NONODE after another client's delete", create('/b'), remove, false],
])('P2: the check of a resent read %s', (_, own, other, isShown) => {
  const operation: Operation = { type: 'getData', path: '/a', watch: false };
  const run = (tree: ReferenceTree, laterWrites: LaterWrites): void => {
    const write = (zxid: number, sessionId: number, operation: Operation | null): unknown =>
      tree.write(zxid, 0, {
        sessionId,
        generation: tree.sessions.get(sessionId)?.generation ?? 0,
        sequence: sessionId,
        acknowledgedSequence: 0,
        operation,
      });
    tree.open(1, 0);
    write(2, 0, create('/a'));
    laterWrites.around(1, 1, 3, () => write(3, 1, own));
    write(4, 0, other);
  };
  // The first run yields the response at zxid 4. The second run checks it.
  const [first, second] = [new ReferenceTree(100), new ReferenceTree(100)];
  run(first, new LaterWrites(first, []));
  const answer = { ...first.read(operation, 1), atMs: 0 };
  const read = { sessionId: 1, precedingWrites: 0, operation, identities: [], answer } as unknown as RequestRecord;
  const laterWrites = new LaterWrites(second, [read]);
  run(second, laterWrites);
  expect(laterWrites.shown).toEqual(isShown ? [{ read, writeZxid: 3 }] : []);
});
