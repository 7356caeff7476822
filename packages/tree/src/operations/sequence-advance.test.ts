import { ErrorCode, type Operation } from '@grove/wire';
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

describe.each([4, 5])('the fields for restores at feature level %i', (level) => {
  const create = { type: 'create', path: '/r', data: new Uint8Array(0), kind: 'persistent', sequential: false, nextSequence: 9 } as const;

  test('a create sets the counter from level 5, and a failed multi leaves no trace', () => {
    const driver = queueAtLevel(level);
    expect(driver.write({ type: 'multi', parts: [create, create] }).code).toBe(ErrorCode.NODEEXISTS);
    driver.write({ type: 'multi', parts: [create] });
    expect(driver.changes().map(({ kind }) => kind)).toEqual(['created', 'created', ...(level === 5 ? ['sequenceAdvanced'] : [])]);
    expect(driver.create('/r/n-', { sequential: true }).answer?.result).toMatchObject({ path: `/r/n-000000000${level === 5 ? 9 : 0}` });
    expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
  });

  const acl = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];
  test.each<(wrong: number) => Operation>([
    (wrong) => ({ type: 'multi', parts: [{ type: 'check', path: '/q', version: null, expectedCzxid: 2 + wrong }] }),
    (wrong) => ({ type: 'multi', parts: [{ type: 'check', path: '/q', version: null, expectedAversion: wrong }] }),
    (wrong) => ({ type: 'multi', parts: [{ type: 'delete', path: '/q', version: null, expectedAversion: wrong }] }),
    (wrong) => ({ type: 'setAcl', path: '/q', acl, aversion: null, expectedCzxid: 2 + wrong }),
  ])('condition %# applies from level 5', (operation) => {
    const codes = [0, 1].map((wrong) => queueAtLevel(level).write(operation(wrong)).code);
    expect(codes).toEqual([ErrorCode.OK, level === 5 ? ErrorCode.BADVERSION : ErrorCode.OK]);
  });
});
