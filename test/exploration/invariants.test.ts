import { configOfIds } from '@grove/raft/testing/cluster';
import { EMPTY_HISTORY, extend, type Observation } from './invariants';

const blocks = (...chains: number[]) => chains.map((chain) => ({ term: 1, chain }));

function seen(id: number, view: Partial<Observation['view']>, reads: Observation['reads'] = []): Observation {
  const diskConfig = configOfIds([1, 2, 3]);
  return {
    id,
    reads,
    view: { term: 1, isLeader: false, isDamaged: false, commitIndex: 0, applied: 0, log: [], disk: [], diskConfig, ...view },
  };
}

const committed = seen(1, { log: blocks(7), disk: blocks(7), commitIndex: 1 });

/** The planted faults in exploration.test.ts cover the other cases. */
describe('the invariants', () => {
  it.each([
    ['log matching', [seen(1, { log: blocks(7) }), seen(2, { log: blocks(8) })]],
    ['leader completeness', [committed, seen(2, { term: 2, isLeader: true })]],
    ['leader completeness', [seen(2, { term: 2, isLeader: true }), committed]],
    ['state machine safety', [committed, seen(2, { term: 2, log: [{ term: 2, chain: 8 }], commitIndex: 1 })]],
    ['state machine safety', [seen(1, { applied: 1 })]],
    ['linearizable reads', [committed, seen(2, {}, [{ token: 1, index: 'started' }]), seen(2, {}, [{ token: 1, index: 2 }])]],
  ])('detect a violation of %s (case %#)', (invariant, observations) => {
    expect(() => observations.reduce(extend, EMPTY_HISTORY)).toThrow(`${invariant}: `);
  });
});
