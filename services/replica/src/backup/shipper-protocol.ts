import type { Location, S3Options, ShippingEvents, ShippingSource } from '@grove/backup/continuous';

export interface ShipperSettings {
  readonly location: Location;
  readonly s3: S3Options;
  readonly dataDir: string;
  readonly intervalMs: number;
  readonly retentionMs: number;
  readonly recipients: readonly string[];
  readonly version: string;
}

/** A message from the replica to the shipper process. */
export type ShipperCommand =
  | { readonly type: 'start'; readonly settings: ShipperSettings }
  /** Asks the shipper to store the last writes and exit. */
  | { readonly type: 'stop' }
  | { readonly type: 'result'; readonly id: number; readonly value: unknown }
  | { readonly type: 'error'; readonly id: number; readonly message: string };

/** A message from the shipper process to the replica. */
export type ShipperEvent =
  /** `problem` describes an invalid setting. */
  | { readonly type: 'started'; readonly problem: string | null }
  | { readonly type: 'call'; readonly id: number; readonly method: keyof ShippingSource; readonly argument: unknown }
  | { readonly type: 'complete'; readonly ageMs: number }
  /** After a stalled request, the process must be replaced, because the request may hold one of its threads. */
  | { readonly type: 'failure'; readonly reason: string; readonly isStalled: boolean }
  | { readonly type: 'log'; readonly entry: Parameters<ShippingEvents['log']> };
