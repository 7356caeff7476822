import { STORED_RESPONSES_MAX, hasTooManyStoredResponses } from './stored-responses';

const session = (lastSequence: number, storedResponseCount: number) => ({ lastSequence, storedResponseCount });

test.each([
  ['allows a few stored responses', session(10, 10), 0, false],
  ['allows exactly the limit', session(STORED_RESPONSES_MAX, STORED_RESPONSES_MAX), 0, false],
  ['rejects one above the limit', session(STORED_RESPONSES_MAX + 1, STORED_RESPONSES_MAX + 1), 0, true],
  ['allows one above the limit if the first was just acknowledged', session(STORED_RESPONSES_MAX + 1, STORED_RESPONSES_MAX + 1), 1, false],
  ['allows many if their acknowledgement is not logged yet', session(1_000_000, 900_000), 1_000_000, false],
  ['rejects many if the acknowledgement is old', session(1_000_000, 900_000), 100_000, true],
  ['tolerates an acknowledgement beyond the last sequence number', session(100_000, 100_000), 1_000_000, false],
] as const)('%s', (_, kept, acknowledged, expected) => {
  expect(hasTooManyStoredResponses(kept, acknowledged)).toBe(expected);
});
