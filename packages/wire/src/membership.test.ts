import { grove } from '../src/generated/grove';
import { decodeMessage, encodeMembershipChange, membershipChangeIn, type MembershipChange } from './index';

const { ChangeMembersRequest } = grove.v1;
const address = (replica: number) => ({ replica, peerAddress: `h${replica}:7420`, clientAddress: `h${replica}:7410` });
const change: MembershipChange = {
  version: 2 ** 40,
  joining: [address(4)],
  leaving: [2, 300],
  members: null,
  observing: [address(5)],
  promoting: [6],
  replacing: [1, 3],
};
const decodeMembershipChange = (bytes: Uint8Array) => membershipChangeIn(decodeMessage('ChangeMembersRequest', bytes));

test('a membership change round-trips through the generated code, including packed fields', () => {
  const again = ChangeMembersRequest.encode(ChangeMembersRequest.decode(encodeMembershipChange(change, null))).finish();
  for (const bytes of [encodeMembershipChange(change, null), again]) expect(decodeMembershipChange(bytes)).toEqual(change);
});

test('a dry run looks like an empty change to older versions and cannot be nested', () => {
  const bytes = encodeMembershipChange({ ...change, dryRun: true }, null);
  expect(decodeMembershipChange(bytes)).toEqual({ ...change, dryRun: true });
  const { joining, leaving, members, observing, promoting, replacing, dryRun } = ChangeMembersRequest.decode(bytes);
  expect([joining, leaving, members, observing, promoting, replacing]).toEqual([[], [], [], [], [], []]);
  expect(decodeMembershipChange(ChangeMembersRequest.encode({ dryRun: { dryRun: dryRun ?? null } }).finish())).toBeNull();
});

test.each(['version', 'joining', 'leaving'])('a membership change without %s is not encoded', (field) => {
  expect(() => encodeMembershipChange({ ...change, [field]: undefined }, null)).toThrow(field);
});
