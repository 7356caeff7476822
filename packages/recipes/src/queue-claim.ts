import { ErrorCode } from '@grove/client';
import type { GroveClient, MultiPartInput } from '@grove/client';
import { endsSession, hasCode, sessionOverError } from './errors';
import { Hold } from './hold';
import { decodeAttempts } from './queue-retries';
import type { AttemptRecord, Attempts } from './queue-retries';
import type { Sessions } from './sessions';
import { retryThrottled } from './znodes';

/**
 * Returns a queue's attempt records (the attempt count and backoff of each entry), keyed by entry name. Returns null if the caller lacks
 * permission to read any one of them.
 */
export async function readRecords(client: GroveClient, queuePath: string): Promise<Map<string, AttemptRecord> | null> {
  const records = new Map<string, AttemptRecord>();
  try {
    for await (const { name, stat, data } of client.children(`${queuePath}/attempts`, { withData: true })) {
      if (stat === null) return null;
      records.set(name, { ...decodeAttempts(data), stat });
    }
  } catch (error) {
    if (hasCode(error, ErrorCode.NOAUTH)) return null;
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
  }
  return records;
}

export interface ClaimRequest {
  readonly queuePath: string;
  readonly name: string;
  /** The entry's attempt record as it was last read, if any. The claim fails if the record has changed since then. */
  readonly previous: AttemptRecord | undefined;
  readonly yieldTo: string | null;
  /** True if the attempt should be recorded in `attempts/`. It is false if the worker has no permission to access that znode. */
  readonly isRecorded: boolean;
}

/** A worker's claim on a queue entry. It consists of an ephemeral znode in `taken/` and an attempt record in `attempts/`. */
export class Claim {
  private isCompleted = false;

  private constructor(
    private readonly sessions: Sessions,
    readonly client: GroveClient,
    readonly hold: Hold,
    readonly attempts: Attempts,
    private readonly record: { readonly path: string; readonly version: number } | null,
  ) {}

  /** Claims a queue entry. Returns null if another worker has claimed or completed the entry since it was listed. */
  static async create(sessions: Sessions, client: GroveClient, request: ClaimRequest): Promise<Claim | null> {
    const { queuePath, name, previous, yieldTo, isRecorded } = request;
    const [entry, znode, path] = [`${queuePath}/entries/${name}`, `${queuePath}/taken/${name}`, `${queuePath}/attempts/${name}`];
    const attempts: Attempts = { count: (previous?.count ?? 0) + 1, delayMs: 0, yieldTo };
    const data = JSON.stringify(attempts);
    const create = { type: 'create', sequential: false, parents: true, ...(sessions.acl !== undefined && { acl: sessions.acl }) } as const;
    const parts: MultiPartInput[] = [{ ...create, path: znode, data: null, kind: 'ephemeral' }];
    // Write the attempt record atomically with the claim, so that the attempt is counted even if the worker crashes.
    if (isRecorded && previous === undefined) parts.push({ ...create, path, data, kind: 'persistent' });
    else if (isRecorded && previous !== undefined) parts.push({ type: 'setData', path, data, version: previous.stat.version });
    try {
      const { zxid } = await retryThrottled(sessions, () => client.multi(parts));
      const record = isRecorded ? { path, version: (previous?.stat.version ?? -1) + 1 } : null;
      return new Claim(sessions, client, new Hold(sessions, client, entry, znode, zxid), attempts, record);
    } catch (error) {
      if (hasCode(error, ErrorCode.NODEEXISTS, ErrorCode.NONODE, ErrorCode.BADVERSION)) return null;
      if (!isRecorded || !hasCode(error, ErrorCode.NOAUTH, ErrorCode.QUOTAEXCEEDED)) throw error;
      return Claim.create(sessions, client, { ...request, isRecorded: false });
    }
  }

  /** Removes the entry from the queue. The write uses the session that claimed the entry, so it fails if the claim was lost. */
  async complete(): Promise<void> {
    const { hold, record } = this;
    try {
      try {
        await this.deleteAll([hold.znode, hold.path, ...(record === null ? [] : [record.path])]);
      } catch (error) {
        if (record === null || !hasCode(error, ErrorCode.NONODE, ErrorCode.NOAUTH)) throw error;
        await this.deleteAll([hold.znode, hold.path]);
      }
      this.isCompleted = true;
    } catch (error) {
      if (hasCode(error, ErrorCode.NONODE) || endsSession(error)) throw sessionOverError(hold.path, this.client);
      throw error;
    }
  }

  /**
   * Records the backoff after a failed attempt, unless a later attempt has changed the record. Never rejects, because the caller reports
   * the handler's error instead.
   */
  async backOff(delayMs: number): Promise<void> {
    const { record } = this;
    if (record === null || delayMs === 0) return;
    const data = JSON.stringify({ ...this.attempts, delayMs });
    await retryThrottled(this.sessions, () => this.client.setData(record.path, data, { version: record.version })).catch(() => undefined);
  }

  /** Deletes a stale attempt record, whose entry no longer exists, and releases the claim. */
  async discard(): Promise<void> {
    if (this.record !== null) await this.client.delete(this.record.path, { version: this.record.version }).catch(() => undefined);
    await this.release();
  }

  async release(): Promise<void> {
    // If the item was completed, its claim znode has already been deleted. Do not delete that path again: if the `entries/` znode has been
    // recreated since, another claim may have the same name.
    if (this.isCompleted) this.hold.forget();
    else await this.hold.release();
  }

  private deleteAll(paths: readonly string[]): Promise<unknown> {
    return retryThrottled(this.sessions, () => this.client.multi(paths.map((path) => ({ type: 'delete', path, version: null }))));
  }
}
