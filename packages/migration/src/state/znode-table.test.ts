import { SeededRandom } from '@grove/test-kit';
import { ZnodeRecord } from './znode-record';
import { ZnodeTable } from './znode-table';

const STAT = { mzxid: 0, pzxid: 0, ctimeMs: 0, mtimeMs: 0, version: 0, creations: 0, aversion: 0, owner: 0n };

test('the table agrees with a Map while it grows and shrinks, and its digest returns to 0', () => {
  const random = new SeededRandom(1);
  const table = new ZnodeTable();
  const model = new Map<string, number>();
  const paths = Array.from({ length: 6000 }, (_, index) => `/${index}`);
  for (let czxid = 1; czxid <= 40_000; czxid += 1) {
    const path = random.pick(paths);
    if (random.chance(0.6)) {
      table.put(ZnodeRecord.of(Buffer.from(path), Buffer.alloc(random.below(60)), 0, { ...STAT, czxid }, false));
      model.set(path, czxid);
    } else {
      table.remove(Buffer.from(path));
      model.delete(path);
    }
  }
  expect(paths.map((path) => table.get(Buffer.from(path))?.czxid)).toEqual(paths.map((path) => model.get(path)));
  expect(table.count).toBe(model.size);
  for (const path of paths) table.remove(Buffer.from(path));
  expect(table).toMatchObject({ count: 0, digest: 0 });
});
