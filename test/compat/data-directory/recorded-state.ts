import type { GroveClient } from '@grove/typescript';
import type * as ClientPackage from '@grove/typescript';
import type { HoldRequest, HoldResponse } from '../hold-call';
import type { Listing } from './listing';
import type { RecordedHistory } from './recorded-history';

/** The superuser credential of every replica that writes or opens a recorded data directory. */
export const SUPERUSER = { user: 'admin', password: 'secret' } as const;

/** The name of the backup file within `backup.br`. */
export const BACKUP_FILE = 'recorded.backup';

/** The directory of the continuous backup within `continuous.br`. */
export const CONTINUOUS_DIRECTORY = 'continuous';

/** The state that the released version reported before it was killed. */
export interface RecordedState {
  /** The recorded peer addresses (host:port), in order of replica ID starting at 1. */
  readonly peerAddresses: readonly string[];
  readonly appliedIndex: number;
  readonly digest: string;
  readonly listing: Listing;
  readonly sessions: readonly RecordedSession[];
  /**
   * The total number of sessions. Unlike the `sessions` list, this count includes the sessions of recipes and `Hold` calls. Absent if the
   * release has no recipes.
   */
  readonly sessionCount?: number;
  /** The `Hold` calls that were never released. Absent if the release has no recipes. */
  readonly holds?: readonly RecordedHold[];
  /** Absent below feature level 4. */
  readonly clusterId?: string;
  /** Absent below feature level 4. */
  readonly history?: RecordedHistory;
  /** The state at `history.moments.earlier`. Absent below feature level 4. */
  readonly earlierListing?: Listing;
  /** A session that an operator has closed, and that waits for the end of its locks' validity. Absent below feature level 8. */
  readonly closingSession?: RecordedSession;
  /** A saved watch cursor (base64), and the changes under `/watched` that were made after the cursor's position. */
  readonly watched: { readonly cursor: string; readonly changes: readonly WatchedChange[] };
}

/** A `Hold` call that was never released, and its response. */
export interface RecordedHold extends Pick<HoldResponse, 'state' | 'token' | 'znode'> {
  readonly request: HoldRequest;
}

export interface RecordedSession {
  readonly id: number;
  /** The session's secret, base64-encoded. */
  readonly secret: string;
  /** Identities as scheme:id, including those added with addAuth. */
  readonly identities: readonly string[];
  readonly ephemerals: readonly string[];
}

export type WatchedChange = readonly [type: string, path: string, zxid: number];

/** Reads the next `count` changes under `/watched`. */
export async function nextChanges(stream: ClientPackage.WatchStream, count: number): Promise<WatchedChange[]> {
  const changes: WatchedChange[] = [];
  while (changes.length < count) {
    const { value, done } = await stream.next();
    if (done === true) throw new Error(`the stream ended after ${changes.length} changes`);
    changes.push([value.type, value.path, value.zxid]);
  }
  return changes;
}

export async function describeSession(client: GroveClient): Promise<RecordedSession> {
  const { sessionId, sessionSecret } = client.credentials;
  return {
    id: sessionId,
    secret: Buffer.from(sessionSecret).toString('base64'),
    identities: (await client.whoAmI()).map(({ scheme, id }) => `${scheme}:${id}`).sort(),
    ephemerals: (await client.getEphemerals()).paths.toSorted(),
  };
}
