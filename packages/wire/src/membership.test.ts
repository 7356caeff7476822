import { grove } from '../src/generated/grove';
import { decodeMembership, decodeMembershipChange, encodeMembership, encodeMembershipChange } from './index';
import type { Membership, MembershipChange } from './index';

const { ChangeMembersRequest, ChangeMembersResponse } = grove.v1;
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

test('a membership change round-trips through the generated code, including packed fields', () => {
  const again = ChangeMembersRequest.encode(ChangeMembersRequest.decode(encodeMembershipChange(change, null))).finish();
  for (const bytes of [encodeMembershipChange(change, null), again]) expect(decodeMembershipChange(bytes)?.change).toEqual(change);
});

test('a dry run looks like an empty change to older versions and cannot be nested', () => {
  const bytes = encodeMembershipChange({ ...change, dryRun: true }, null);
  expect(decodeMembershipChange(bytes)?.change).toEqual({ ...change, dryRun: true });
  const { joining, leaving, members, observing, promoting, replacing, dryRun } = ChangeMembersRequest.decode(bytes);
  expect([joining, leaving, members, observing, promoting, replacing]).toEqual([[], [], [], [], [], []]);
  expect(decodeMembershipChange(ChangeMembersRequest.encode({ dryRun: { dryRun: dryRun ?? null } }).finish())).toBeNull();
});

test('a membership round-trips with its flags and dry-run result', () => {
  const membership: Membership = {
    members: [
      { ...address(1), voter: true, incarnation: 'a', replaced: true },
      { ...address(2), voter: false, incarnation: '', observer: true },
    ],
    version: 7,
    featureLevel: 2,
    dryRun: { code: -13, message: 'nobody is heard', members: [{ replica: 1, heard: true, behind: 2 ** 40 }] },
  };
  const bytes = encodeMembership(membership);
  expect(decodeMembership(bytes)).toEqual(membership);
  expect(decodeMembership(ChangeMembersResponse.encode(ChangeMembersResponse.decode(bytes)).finish())).toEqual(membership);
});

test.each(['version', 'joining', 'leaving'])('a membership change without %s is not encoded', (field) => {
  expect(() => encodeMembershipChange({ ...change, [field]: undefined }, null)).toThrow(field);
});
