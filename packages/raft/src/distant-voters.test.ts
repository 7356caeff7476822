import { raftDefaults } from './defaults';
import { DistantCluster, type RoundTrips } from './testing/distant-cluster';

const SEEDS = Array.from({ length: 30 }, (_, at) => at + 1);

/** Each layout returns the round trips between the voters, given the longest. */
const layouts: readonly [string, (longestMs: number) => RoundTrips][] = [
  ['equal', (longestMs) => () => longestMs],
  ['unequal', (longestMs) => (one, other) => longestMs * ((one + other) % 2 === 0 ? 1 : 0.6)],
];

describe.each(layouts)('voters at %s distances', (_, layout) => {
  const failOver = (voters: readonly number[], roundTripMs: number, fault: 'crash' | 'freeze') =>
    SEEDS.map((seed) => ({ seed, ...new DistantCluster(layout(roundTripMs), { voters, seed }).failOver(fault) }));

  it.each([1, 50, 150, 220, 300])('replace a crashed leader of three in one term, with round trips of %i ms', (roundTripMs) => {
    // The reset and the pre-vote take at most one and a half round trips. The vote and the first commit take one each.
    const limitMs = 40 + 3.7 * roundTripMs;
    expect(failOver([1, 2, 3], roundTripMs, 'crash').filter(({ terms, ms }) => terms > 1 || ms > limitMs)).toEqual([]);
  });

  it.each([150, 300])('replace a frozen leader of three in one term, with round trips of %i ms', (roundTripMs) => {
    const limitMs = raftDefaults.electionTimeoutMsMax + 20 + 3.7 * roundTripMs;
    expect(failOver([1, 2, 3], roundTripMs, 'freeze').filter(({ terms, ms }) => terms > 1 || ms > limitMs)).toEqual([]);
  });

  it.each([150, 220])('usually replace a crashed leader of five in one term, with round trips of %i ms', (roundTripMs) => {
    // Two of the four survivors can both complete a pre-vote before either receives the other's request.
    const repeated = failOver([1, 2, 3, 4, 5], roundTripMs, 'crash').filter(({ terms }) => terms > 1);
    expect(repeated.length).toBeLessThan(SEEDS.length / 3);
    expect(repeated.filter(({ terms }) => terms > 3)).toEqual([]);
  });
});

it('elects a leader although the first candidate receives no replies', () => {
  for (const seed of SEEDS) {
    const cluster = new DistantCluster(() => 1, { voters: [1, 2, 3, 4, 5], seed });
    cluster.run(2_000);
    const { id } = cluster.leader;
    const isolated = id === 5 ? 4 : 5;
    cluster.lose = ({ to }) => to === isolated;
    cluster.crash(id);
    const ms = cluster.run(5_000, () => cluster.leaders.some(({ raft }) => raft.ready));
    expect([seed, ms < raftDefaults.electionTimeoutMsMax + 100]).toEqual([seed, true]);
  }
});
