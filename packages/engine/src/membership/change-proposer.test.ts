import { ErrorCode, decodeControl } from '@grove/wire';
import { address, awaitSuccess, cluster, codeOf, latestMembers, requestChange } from '../testing/member-commands';

test('a late copy of a rejected request is not applied', () => {
  const { testCluster, leader, follower, other } = cluster();
  const send = jest.spyOn(testCluster, 'send');
  testCluster.hold('append');
  const first = requestChange(leader, { joining: [address(4)] });
  testCluster.clock.run(20);
  expect(codeOf(testCluster, requestChange(follower, { leaving: [other.id] }))).toBe(ErrorCode.RECONFIGINPROGRESS);
  testCluster.release();
  awaitSuccess(testCluster, first);

  const copies = send.mock.calls.filter(
    ([, , channel, bytes]) => channel === 'control' && decodeControl(bytes)?.type === 'membershipChange',
  );
  expect(copies).not.toEqual([]);
  for (const copy of copies) testCluster.send(...copy);
  testCluster.clock.run(1_000);
  expect(latestMembers(leader)).toEqual([1, 2, 3, -4]);
});
