import { ErrorCode, type ErrorName } from '@grove/wire';
import { zooKeeperErrorOf } from './zookeeper-error';

/** The error codes that kazoo 2.8, the Java client 3.4 and all later clients recognize. */
const KNOWN_TO_ALL = [0, -1, -2, -3, -4, -5, -6, -7, -8, -100, -101, -102, -103, -108, -110, -111, -112, -113, -114, -115, -118, -119];

/** Error codes that old clients do not recognize. The server returns these codes only for operations that old clients cannot send. */
const KNOWN_TO_NEWER_CLIENTS: readonly ErrorName[] = ['NEWCONFIGNOQUORUM', 'RECONFIGINPROGRESS', 'NOWATCHER', 'RECONFIGDISABLED'];

test.each(Object.keys(ErrorCode) as ErrorName[])('%s maps to a code that every client knows', (name) => {
  const mapped = zooKeeperErrorOf(ErrorCode[name]);
  if (KNOWN_TO_NEWER_CLIENTS.includes(name)) expect(mapped).toBe(ErrorCode[name]);
  else expect(KNOWN_TO_ALL).toContain(mapped);
  expect(mapped === 0).toBe(name === 'OK');
});

test('enforcing quotas changes only the mapping of QUOTAEXCEEDED', () => {
  const different = (Object.keys(ErrorCode) as ErrorName[]).filter(
    (name) => zooKeeperErrorOf(ErrorCode[name], true) !== zooKeeperErrorOf(ErrorCode[name]),
  );
  expect(different).toEqual(['QUOTAEXCEEDED']);
  expect(zooKeeperErrorOf(ErrorCode.QUOTAEXCEEDED, true)).toBe(-125);
});

test('an unknown code maps to SYSTEMERROR', () => {
  expect(zooKeeperErrorOf(-4711)).toBe(-1);
});
