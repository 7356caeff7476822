import { decideExit, type ExitFacts, type MemberState } from './exit-decision';

/** Builds members from words such as `ready`, in the order of their IDs. The prefix `~` marks a learner and `-` a pod that is scaled away. */
function membersOf(text: string): MemberState[] {
  return text.split(' ').map((word, at) => ({
    replica: at + 1,
    votes: !word.startsWith('~'),
    isScaledAway: word.startsWith('-'),
    availability: word.replace(/^[~-]/, '') as MemberState['availability'],
  }));
}

/** Returns 'exit', or the IDs of the awaited members. */
function decide(replica: number, text: string, facts: Partial<ExitFacts> = {}): 'exit' | number[] {
  const members = membersOf(text);
  const isReady = members[replica - 1]?.availability !== 'unready';
  const decision = decideExit({ replica, isReady, leaderlessMs: null, isClusterStopping: false, members, ...facts });
  return decision.type === 'exit' ? 'exit' : decision.awaited.map((member) => member.replica);
}

test.each<[string, number, string, 'exit' | number[], Partial<ExitFacts>]>([
  ['all voters are up', 3, 'ready ready waiting', 'exit', {}],
  ['another voter is down', 3, 'down ready waiting', [1], {}],
  ['another voter is catching up', 3, 'unready ready waiting', [1], {}],
  ['another voter is leaving', 3, 'leaving ready waiting', [1], {}],
  ['one of five is down', 5, 'down ready ready ready waiting', 'exit', {}],
  ['two of five are down', 5, 'down down ready ready waiting', [1, 2], {}],
  ['one of four is down', 4, 'down ready ready waiting', [1], {}],
  ['an election is in progress', 3, 'down unready unready', [1, 2], { leaderlessMs: 100 }],
  ['elections keep failing', 3, 'down unready unready', 'exit', { leaderlessMs: 5_000 }],
  ['the majority is down', 3, 'down down unready', 'exit', { leaderlessMs: 0 }],
  ['the probes fail although there is a leader', 3, 'down down waiting', [1, 2], {}],
  ['it is the only voter', 1, 'waiting', 'exit', {}],
  ['it is one of two voters', 2, 'ready waiting', 'exit', {}],
  ['a learner is about to be the third voter', 3, '~unready ready waiting', [1], {}],
  ['the learner is down', 3, '~down ready waiting', 'exit', {}],
  ['it is a learner', 3, 'down ready ~waiting', 'exit', {}],
  ['it is not a member', 4, 'down ready ready', 'exit', {}],
  ['the StatefulSet is stopping', 3, 'down ready waiting', 'exit', { isClusterStopping: true }],
  ['all wait and it has the highest ID', 3, 'waiting waiting waiting', 'exit', {}],
  ['all wait and it has a lower ID', 2, 'waiting waiting waiting', [3], {}],
  ['it is not ready and the others wait for it', 1, 'unready waiting waiting', 'exit', {}],
  ['scaling from five to three', 4, 'ready ready ready -waiting -leaving', 'exit', {}],
  ['scaling from five to three with one down', 4, 'down ready ready -waiting -leaving', 'exit', {}],
  ['scaling from three to one', 2, 'ready -waiting -leaving', 'exit', {}],
  ['scaling down to a pod that is down', 2, 'down -waiting -waiting', [1], {}],
  ['it restarts during a scale-down', 3, 'ready ready waiting -leaving -leaving', [4, 5], {}],
])('the decision if %s', (_name, replica, members, expected, facts) => {
  expect(decide(replica, members, facts)).toEqual(expected);
});

test.each([3, 4, 5, 6, 7])('of %i voters that all wait, the largest minority exits', (count) => {
  const members = Array.from({ length: count }, () => 'waiting').join(' ');
  const exiting = membersOf(members).filter(({ replica }) => decide(replica, members) === 'exit');
  expect(exiting).toHaveLength(Math.floor((count - 1) / 2));
});
