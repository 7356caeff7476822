import type { SeenEvent } from '../history';

export interface WantedValues {
  readonly withData?: boolean;
  readonly withPreviousData?: boolean;
}

/**
 * Checks that an event carries exactly the requested values as of the change, or marks them as absent. Returns a description of the
 * problem, or null.
 */
export function valuesFlaw(told: SeenEvent, wanted: WantedValues, truth: SeenEvent): string | null {
  const { eventType } = told;
  const hasData = eventType === 'created' || eventType === 'dataChanged';
  const hadData = eventType === 'deleted' || eventType === 'dataChanged';
  return (
    flawOf('data', told.data, wanted.withData === true && hasData, truth.data) ??
    flawOf('previous data', told.previousData, wanted.withPreviousData === true && hadData, truth.previousData)
  );
}

function flawOf(what: string, told: string | null | undefined, isDue: boolean, truth: string | null | undefined): string | null {
  if (!isDue) return told === undefined ? null : `includes ${what} that was not requested`;
  if (told === undefined) return `neither includes its ${what} nor marks it as absent`;
  return told === null || told === truth ? null : `has ${what} ${told.slice(0, 40)}, expected ${truth?.slice(0, 40)}`;
}
