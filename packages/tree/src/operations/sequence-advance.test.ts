import { ErrorCode } from '@grove/wire';
import type { Operation } from '@grove/wire';
import { TreeDriver } from '../testing/tree-driver';

const advance = (next: number): Operation => ({ type: 'advanceSequence', path: '/q', next });

function queueAtLevel(level: number): TreeDriver {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(level);
  driver.create('/q');
  return driver;
}

test('the next sequential child gets the given number, and the counter never decreases', () => {
  const driver = queueAtLevel(4);
  expect(driver.write(advance(5_000_000)).answer?.result).toMatchObject({ stat: { cversion: 10_000_000, version: 0, aversion: 0 } });
  expect(driver.write(advance(7)).code).toBe(ErrorCode.OK);
  expect(driver.create('/q/n-', { sequential: true }).answer?.result).toMatchObject({ path: '/q/n-0005000000' });
  expect(driver.changes().map(({ kind }) => kind)).toEqual(['created', 'sequenceAdvanced', 'created']);
  expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
});

test('a counter that has wrapped around is not moved back to numbers that it has issued', () => {
  const driver = queueAtLevel(4);
  driver.write(advance(0x7fffffff));
  driver.create('/q/n-', { sequential: true });
  driver.write(advance(7));
  expect(driver.create('/q/n-', { sequential: true }).answer?.result).toMatchObject({ path: '/q/n--2147483648' });
});

test('below feature level 4, the operation is unknown, as it is to earlier versions', () => {
  const [driver, earlier] = [queueAtLevel(3), queueAtLevel(3)];
  const unknown = earlier.write({ type: 'put', path: '/q', data: new Uint8Array(0) });
  expect(driver.write(advance(7)).answer).toEqual(unknown.answer);
  expect(unknown.code).toBe(ErrorCode.UNIMPLEMENTED);
});
