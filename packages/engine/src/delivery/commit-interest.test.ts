import { fakeContext } from '../testing/fake-context';
import { CommitInterest } from './commit-interest';

test('allows delayed commit notices only if there are no watches and none was set since the last report', () => {
  const watches = { size: 0 };
  let reports = 0;
  const interest = new CommitInterest(fakeContext({ watches, watchStreams: { size: 0 }, sessions: { report: () => (reports += 1) } }));
  expect(interest.takeIsDelayable()).toBe(true);
  // The first watch is reported immediately.
  watches.size = 1;
  interest.onWatch();
  expect(reports).toBe(1);
  expect(interest.takeIsDelayable()).toBe(false);
  // A second watch needs no report.
  interest.onWatch();
  expect(reports).toBe(1);
  // The one-shot watch has fired, but the client may set it again.
  watches.size = 0;
  expect(interest.takeIsDelayable()).toBe(false);
  expect(interest.takeIsDelayable()).toBe(true);
  interest.onWatch();
  expect(reports).toBe(2);
});
