import { chooseFaults, nameOf, type FaultChoice } from './faults';

const names = (choice: Partial<FaultChoice>): string[] =>
  chooseFaults({ only: '', quick: false, seconds: undefined, ...choice }).map(nameOf);

test('--only selects faults by several texts, also those that --quick omits', () => {
  expect(names({ only: "rolling,leader's disk hangs", quick: true })).toEqual(["the leader's disk hangs for 8 s", 'a rolling restart']);
});

test('--seconds replaces the duration of the faults that have one', () => {
  expect(names({ only: 'leader is', seconds: 5 })).toEqual(['the leader is paused for 5 s', 'the leader is killed']);
});

test('a text that matches no fault is an error, even if another text matches', () => {
  expect(() => names({ only: 'killed,flood' })).toThrow('no fault matches "flood"');
});
