import { membershipOf } from '../../ensemble/membership';
import type { ServerSummary } from '../../zookeeper-state';
import { whyVotersOmitted } from './omitted-voters';

const membership = membershipOf([1, 2, 3, 4].map((id) => [`server.${id}`, `zk${id}:1:2${id === 4 ? ':observer' : ''}`] as const));
const server = (id: number, fields: Partial<ServerSummary> = {}): ServerSummary => ({
  ...{ label: `zk${id}`, id, currentEpoch: 1, acceptedEpoch: 1, lastZxid: 5, hasLog: true, chosen: false, failure: null },
  ...fields,
});

test.each<[string, ServerSummary[], boolean]>([
  ['is behind', [server(3)], false],
  ['is not listed', [server(4)], true],
  ['cannot be read', [server(3, { failure: 'ssh failed' })], true],
  ['has only an old snapshot', [server(3, { hasLog: false })], true],
  ['has only a current snapshot', [server(3, { hasLog: false, lastZxid: 9 })], false],
])('a voter that %s', (_, others, isOmitted) => {
  const reason = whyVotersOmitted({ membership, servers: [server(1), server(2), ...others], lastZxid: 9 });
  expect(reason).toEqual(isOmitted ? expect.stringContaining('Without the log of server 3,') : null);
});
