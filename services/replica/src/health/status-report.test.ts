import type { EngineApi } from '@grove/engine';
import { statusReport } from './status-report';

test('outgoing voters are reported as voters during a membership change', () => {
  const member = (id: number, voter: boolean) => ({ id, incarnation: `v${id}`, voter, peerAddress: `r${id}:1`, clientAddress: `r${id}:2` });
  const config = {
    members: [member(1, true), member(2, false), member(3, true), member(4, false)],
    joint: { votersBefore: [1, 2], leaving: [2] },
  };
  const engine = { status: () => ({ replica: 1, config }) } as unknown as EngineApi;
  expect(statusReport(engine).members.map(({ id, voter }) => [id, voter])).toEqual([
    [1, true],
    [2, true],
    [3, true],
    [4, false],
  ]);
});
