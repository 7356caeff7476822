import type { ClusterConfig } from '@grove/raft';
import { PressureFlag } from '@grove/wire';
import { fakeContext } from '../testing/fake-context';
import { ClusterPressure } from './cluster-pressure';

const member = (id: number, voter: boolean) => ({ id, incarnation: `v${id}`, voter, peerAddress: `r${id}:1`, clientAddress: `r${id}:2` });

/**
 * Creates the pressure tracker of replica 1, which is the leader and has enough disk space. The replicas in `short` report disk pressure.
 */
function leader(config: ClusterConfig, short: readonly number[], memoryShort: readonly number[] = []): ClusterPressure {
  const pressure = new ClusterPressure(fakeContext({ memory: { isReached: false }, disk: { isReached: false }, raft: { config } }));
  for (const { id } of config.members) {
    pressure.recordReport(id, (short.includes(id) ? PressureFlag.disk : 0) | (memoryShort.includes(id) ? PressureFlag.memory : 0));
  }
  return pressure;
}

const three = { members: [member(1, true), member(2, true), member(3, true), member(4, false)] };
/** A joint configuration that changes the voters from 1, 2, 3 to 1, 4, 5. */
const joint = {
  members: [member(1, true), member(2, false), member(3, false), member(4, true), member(5, true)],
  joint: { votersBefore: [1, 2, 3], leaving: [2, 3] },
};

test.each<[string, ClusterConfig, number[], number[]]>([
  ['one of three voters', three, [2], []],
  ['two of three voters', three, [2, 3], [2, 3]],
  ['one voter and a learner', three, [2, 4], []],
  ['two old voters in a joint change', joint, [2, 3], [2, 3]],
  ['two new voters in a joint change', joint, [4, 5], [4, 5]],
  ['one old and one new voter in a joint change', joint, [2, 4], []],
])('disk pressure: %s', (_, config, short, shortReplicas) => {
  expect(leader(config, short).decide()).toEqual({ flags: shortReplicas.length > 0 ? PressureFlag.disk : 0, shortReplicas });
});

test('memory pressure counts for every voter, including one that is leaving', () => {
  expect(leader(joint, [], [3]).decide()).toEqual({ flags: PressureFlag.memory, shortReplicas: [3] });
  expect(leader(three, [], [4]).decide().flags).toBe(0);
});
