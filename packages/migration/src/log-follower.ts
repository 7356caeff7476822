import { epochOfView, type ReadableSource } from './ensemble/ensemble';
import type { ReadOptions, ServerView } from './ensemble/server';
import type { LogPosition, LogRecord } from './files/log-file';
import { decodeTransaction } from './files/transaction';
import { FileChangedError } from './migration-error';
import { Pacer, type FileProgress } from './progress';
import type { Position, Replay } from './state/replay';
import { counterOf, hex, mayFollow } from './zxid';

/** A reason why a server's log cannot bring the replay to that server's state. */
export class Gap extends Error {
  override readonly name = 'Gap';
}

/** Brings a replay to the state of the most recent server. */
export class LogFollower {
  private readonly pacer: Pacer;

  constructor(
    private readonly replay: Replay,
    private readonly options: ReadOptions,
    private readonly onProgress: FileProgress = () => undefined,
  ) {
    this.pacer = new Pacer(options.signal);
  }

  /**
   * Returns the server whose state was reached. If the most recent server's log has a gap, the logs of the others may bridge it.
   *
   * @throws Gap
   */
  async catchUp([best, ...others]: readonly [ReadableSource, ...ReadableSource[]]): Promise<ReadableSource> {
    const gap = await this.gapOf(best);
    if (gap === null) return best;
    for (const other of others.filter(({ historyRelation, view }) => historyRelation === 'shared' && view.lastRecord !== null)) {
      if (haveSameState(best.view, other.view)) {
        if ((await this.gapOf(other)) === null) return other;
      } else if ((await this.gapOf(other)) === null && (await this.gapOf(best)) === null) return best;
    }
    throw gap;
  }

  private async gapOf(source: ReadableSource): Promise<Gap | null> {
    try {
      await this.follow(source);
      return null;
    } catch (error) {
      if (error instanceof Gap) return error;
      throw error;
    }
  }

  private async follow(source: ReadableSource): Promise<void> {
    const { replay } = this;
    const { view, server } = source;
    const isCurrent = view.lastZxid === replay.position.zxid && view.lastRecord?.stamp === replay.position.stamp;
    let from: Position | null = isCurrent ? null : replay.position;
    while (from !== null) from = await this.replayFrom(source, from);
    const { zxid } = replay.position;
    const snapshot = view.snapshots.at(-1);
    if (snapshot !== undefined && snapshot.zxid > zxid) {
      throw new Gap(`the log of ${server.files.label} ends at ${hex(zxid)}, before ${server.files.locate(snapshot.name)}`);
    }
    if (zxid < view.lastZxid) throw new FileChangedError(server.files.locate(view.lastRecord?.file ?? ''));
    if (zxid < replay.horizon) {
      throw new Gap(`the log of ${server.files.label} ends at ${hex(zxid)}, but the snapshot has changes up to ${hex(replay.horizon)}`);
    }
  }

  /** If the server's history includes `from`, rolls back to it and applies the rest of the log. Otherwise returns an earlier position. */
  private async replayFrom(source: ReadableSource, from: Position): Promise<Position | null> {
    const { replay } = this;
    const { view, server } = source;
    // Some releases name a snapshot after a transaction that they have only begun to apply, so that transaction is applied again.
    const repeats = from.stamp === null && from === replay.position;
    let before: LogPosition | null = null;
    let hasJoined = false;
    for await (const { previous, records, log } of server.read(view.logs, from.zxid, this.options, repeats)) {
      const location = server.files.locate(log.name);
      if (!hasJoined) before = previous ?? before;
      for (const record of records) {
        if (!hasJoined && record.zxid <= from.zxid) {
          before = record;
          if (repeats && record.zxid === from.zxid) replay.apply(decodeTransaction(record, location));
          continue;
        }
        if (!hasJoined) {
          const earlier = this.join(source, from, before, record);
          if (earlier !== null) return earlier;
          hasJoined = true;
        }
        // A follower can log a transaction twice when it resynchronizes.
        if (record.zxid <= replay.position.zxid) continue;
        checkContinuity(source, replay.position.zxid, record);
        replay.apply(decodeTransaction(record, location));
        if (this.pacer.isDue) await this.pacer.pause();
      }
      const done = (records.at(-1) ?? previous)?.end ?? 0;
      this.onProgress(location, done, Math.max(done, log.bytes));
    }
    return hasJoined ? null : this.join(source, from, before, null);
  }

  /**
   * Two histories that include the same zxid are identical up to it. If the server's history includes `from`, rolls back to it and returns
   * null. Otherwise returns the next position to try.
   *
   * @param before The server's last record that is not after `from`.
   * @param next The server's first record after `from`.
   */
  private join({ view, server }: ReadableSource, from: Position, before: LogPosition | null, next: LogPosition | null): Position | null {
    const { label } = server.files;
    if (before?.zxid === from.zxid && from.stamp !== null && before.stamp !== from.stamp) {
      throw new Gap(`${label} has another transaction with the zxid ${hex(from.zxid)} than the one that was read`);
    }
    const known = Math.max(before?.zxid ?? -1, view.snapshots.filter(({ zxid }) => zxid <= from.zxid).at(-1)?.zxid ?? -1);
    if (known === from.zxid || next?.zxid === from.zxid + 1) {
      this.replay.rollBackTo(from.zxid);
      return null;
    }
    const earlier = this.replay.atOrBefore(known);
    if (earlier !== null) return earlier;
    throw new Gap(`the log of ${label} does not include ${hex(from.zxid)}, or any earlier transaction that can be rolled back to`);
  }
}

/**
 * A new epoch is a gap too if the server has a snapshot between the two zxids: the leader may have sent that snapshot to replace the end of
 * the server's history, which the log then misrepresents.
 */
function checkContinuity({ view, server }: ReadableSource, last: number, next: LogRecord): void {
  if (next.zxid === last + 1) return;
  const snapshot = view.snapshots.find(({ zxid }) => zxid > last && zxid < next.zxid);
  if (mayFollow(last, next.zxid) && snapshot === undefined) return;
  const gapDescription = `${server.files.locate(next.file)} continues with ${hex(next.zxid)} at offset ${next.offset}`;
  throw new Gap(
    `transactions are missing after ${hex(last)}: ${gapDescription}${snapshot === undefined ? '' : `, after ${snapshot.name}`}`,
  );
}

/** A snapshot that is named after the start of an epoch has the state that every server of that epoch started with. */
function haveSameState(best: ServerView, other: ServerView): boolean {
  return epochOfView(best) === epochOfView(other) && (best.lastZxid === other.lastZxid || counterOf(best.lastZxid) === 0);
}
