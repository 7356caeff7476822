import type { ObservedEvent } from '../history';

export interface RequestedValues {
  readonly withData?: boolean;
  readonly withPreviousData?: boolean;
}

/**
 * Checks that a watch event carries exactly the values that the watch requested (data, previous data, both or neither). Each value must
 * either match the znode at the time of the change or be marked as absent. Returns a description of the problem, or null if the event is
 * correct.
 */
export function checkEventValues(received: ObservedEvent, requested: RequestedValues, expected: ObservedEvent): string | null {
  const { eventType } = received;
  const hasData = eventType === 'created' || eventType === 'dataChanged';
  const hadData = eventType === 'deleted' || eventType === 'dataChanged';
  return (
    checkValue('data', received.data, requested.withData === true && hasData, expected.data) ??
    checkValue('previous data', received.previousData, requested.withPreviousData === true && hadData, expected.previousData)
  );
}

function checkValue(
  label: string,
  received: string | null | undefined,
  isExpected: boolean,
  expected: string | null | undefined,
): string | null {
  if (!isExpected) return received === undefined ? null : `includes ${label} that was not requested`;
  if (received === undefined) return `neither includes its ${label} nor marks it as absent`;
  return received === null || received === expected ? null : `has ${label} ${received.slice(0, 40)}, expected ${expected?.slice(0, 40)}`;
}
