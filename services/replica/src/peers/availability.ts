import type { HeaderField } from '@grove/http2';

/** Whether a quorum can rely on a replica. A replica reports it in a header of its Identify response. */
export type Availability =
  /** The replica has a leader and is caught up. */
  | 'ready'
  | 'unready'
  /** The replica is ready, and has postponed its shutdown until the quorum can spare it. */
  | 'waiting'
  /** The replica is shutting down. */
  | 'leaving';

export const availabilityField = 'grove-availability';

const availabilities: readonly Availability[] = ['ready', 'unready', 'waiting', 'leaving'];

export function availabilityHeaders(availability: Availability | undefined): HeaderField[] {
  return availability === undefined ? [] : [{ name: availabilityField, value: availability }];
}

/** An unknown value from a later version counts as not ready. */
export function parseAvailability(header: string | undefined): Availability {
  return availabilities.find((each) => each === header) ?? 'unready';
}
