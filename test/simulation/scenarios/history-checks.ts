import { AssertionError, deepStrictEqual } from 'node:assert';
import { eventsField } from '@grove/engine/internal/watches/disk-replay';
import { HistoryError, historyQueries, openChangeSource, type HistoryQueries, type QueryContext } from '@grove/history';
import { collect, SUPERUSER } from '@grove/history/testing/memory-history';
import { compareQueries } from '@grove/history/testing/reference-queries';
import type { SeededRandom } from '@grove/test-kit';
import { EventType } from '@grove/tree';
import { decodeWatchResponse, ErrorCode, END_OF_ZXID, type Moment } from '@grove/wire';
import type { RunLoop } from '../environment/run-loop';
import { WALL_START_MS } from '../environment/simulated-replica';
import { ViolationError } from '../violation';
import type { HistoryReplica } from './history-replica';
import type { Timeline } from './history-timeline';

export const SECRET_PREFIX = '/secret-';
/** Returns the data of a secret znode. */
export const secretOf = (path: string): string => `password of ${path.slice(SECRET_PREFIX.length)}.`;

export interface CheckedRun {
  readonly random: SeededRandom;
  readonly timeline: Timeline;
  readonly loop: RunLoop;
  /** Returns the oldest zxid that retention must have kept. */
  oldestRequiredZxid(): number;
}

/** Compares a replica's responses about the past with the reference tree. The simulation continues while a query reads its files. */
export class HistoryChecks {
  readonly counts = { answered: 0, refused: 0, abandoned: 0, purgedSecrets: 0 };

  constructor(private readonly run: CheckedRun) {}

  async check(replica: HistoryReplica): Promise<void> {
    const { loop, random, timeline } = this.run;
    const { store } = replica;
    const status = replica.replica.status;
    if (store === null || status?.ready !== true) return;
    this.checkPurged(replica, store.purgedZxid);
    const nowZxid = status.appliedIndex;
    const nowMs = WALL_START_MS + Math.floor(loop.nowMs);
    const { continuousFrom } = replica;
    let isFlushed = false;
    void store.flush(nowZxid).then(() => (isFlushed = true));
    await loop.until('the history is flushed', () => isFlushed);
    const port = replica.files.port(async (operation) => {
      if (random.chance(0.05)) await loop.pause(random.exponential(20));
      return operation();
    });
    const changes = await openChangeSource(port);
    const queries = historyQueries({ changes, blocks: replica.segments });
    const recipeZnodesZxid = replica.replica.process?.engine?.recipeZnodesZxid ?? 0;
    const context = {
      nowZxid,
      recipeZnodesZxid,
      identities: SUPERUSER,
      policy: null,
      memoryMaxBytes: 1 << 28,
      isRecovered: timeline.firstZxid > 0,
    };
    if (timeline.abandoned.length > 0) await this.checkAbandoned(replica, queries, context);

    const required = (): number =>
      continuousFrom === null || replica.continuousFrom !== continuousFrom
        ? Infinity
        : Math.max(continuousFrom, this.run.oldestRequiredZxid());
    /** Runs a query that needs the states from `zxid` on. */
    const expectResponse = async (zxid: number, query: Promise<unknown>): Promise<void> => {
      const refusal = await refusalOf(query);
      this.counts[refusal === null ? 'answered' : 'refused'] += 1;
      if (refusal !== null && zxid >= required())
        throw new ViolationError('availability', `replica ${replica.id} must retain zxid ${zxid}, but reports: ${refusal}`);
    };
    if (required() <= nowZxid) await expectResponse(required(), this.compareEvents(queries, required(), context));
    const oldest = Math.min(
      nowZxid,
      random.chance(0.7) && required() <= nowZxid ? required() : timeline.firstZxid + random.below(nowZxid - timeline.firstZxid + 1),
    );
    const range = { first: { zxid: oldest, timeMs: 0 }, last: { zxid: nowZxid, timeMs: 0 } };
    await expectResponse(oldest, compareQueries(queries, timeline.reference, range, nowZxid, random, changes.ranges));

    const timesMs = timeline.reference.blockEnds.flatMap(({ zxid, timeMs }) =>
      zxid >= timeline.firstZxid && timeMs > 0 ? [timeMs, timeMs + 1] : [],
    );
    for (const timeMs of timesMs.length === 0 ? [] : [random.pick(timesMs), nowMs]) {
      const zxid = Math.min(nowZxid, timeline.zxidAt(timeMs));
      const compare = (actual: number): void => {
        if (actual !== zxid)
          throw new ViolationError('time', `replica ${replica.id} resolves ${timeMs} to zxid ${actual} instead of ${zxid}`);
      };
      if (zxid >= timeline.firstZxid) await expectResponse(zxid, resolve(queries, { timeMs }, context).then(compare));
    }
  }

  /** Checks that no file has a secret that was deleted before a purge which the replica has completed. */
  private checkPurged({ id, files, segments }: HistoryReplica, purgedZxid: number): void {
    for (const { type, path, zxid } of this.run.timeline.reference.changes) {
      if (type !== 'deleted' || zxid > purgedZxid || !path.startsWith(SECRET_PREFIX)) continue;
      const location =
        files.find(path) ?? files.find(secretOf(path)) ?? (segments.retains(secretOf(path)) ? 'the retained log' : undefined);
      if (location !== undefined)
        throw new ViolationError('purge', `replica ${id} has completed the purge at zxid ${purgedZxid}, but ${location} contains ${path}`);
      this.counts.purgedSecrets += 1;
    }
  }

  private async checkAbandoned({ id }: HistoryReplica, queries: HistoryQueries, context: QueryContext): Promise<void> {
    const { abandoned } = this.run.timeline;
    const { zxid, timeMs } = this.run.random.pick(abandoned);
    for (const moment of [{ zxid }, { timeMs }, { timeMs: abandoned.at(-1)?.timeMs ?? 0 }]) {
      const subtree = { path: '/', recursive: true, withoutData: true };
      const refusals = [
        await refusalOf(resolve(queries, moment, context)),
        await refusalOf(collect(queries.diffForRestore({ ...subtree, from: moment, to: null }, context))),
        await refusalOf(
          collect(queries.listChanges({ ...subtree, since: null, until: moment, limit: 1, beforeCursor: new Uint8Array(0) }, context)),
        ),
      ];
      if (!refusals.every((refusal) => refusal?.includes('abandoned timeline')))
        throw new ViolationError(
          'abandoned',
          `replica ${id} answers for ${JSON.stringify(moment)}, or omits the cause: ${JSON.stringify(refusals)}`,
        );
      this.counts.abandoned += 1;
    }
  }

  private async compareEvents(queries: HistoryQueries, after: number, context: QueryContext): Promise<void> {
    const types = (1 << EventType.created) | (1 << EventType.deleted) | (1 << EventType.dataChanged);
    const watches = [{ path: '/', recursive: true, types, withData: false, withPreviousData: false }];
    const pages = await collect(queries.missedEvents({ watches, after: { zxid: after, ordinal: END_OF_ZXID } }, context));
    const actual = decodeWatchResponse(eventsField(pages.flatMap(({ events }) => events)))?.events ?? [];
    const expected = this.run.timeline.reference.changes.filter(
      ({ zxid, type }) => zxid > after && zxid <= context.nowZxid && type in EventType,
    );
    const lineOf = ({ zxid, type, path }: { zxid: number; type: string; path: string }): string => `${zxid} ${type} ${path}`;
    deepStrictEqual(actual.map(lineOf), expected.map(lineOf));
  }
}

async function resolve(queries: HistoryQueries, at: Moment, context: QueryContext): Promise<number> {
  const [response] = await collect(queries.readAt({ path: '/', at, depth: 0, withoutData: true }, context));
  return response?.at.zxid ?? -1;
}

/** Returns the message with which a query is refused, or null if it is answered. */
async function refusalOf(query: Promise<unknown>): Promise<string | null> {
  try {
    await query;
    return null;
  } catch (error) {
    if (error instanceof HistoryError && error.code === ErrorCode.COMPACTED && !error.message.includes('inconsistent'))
      return error.message;
    throw error instanceof AssertionError ? new ViolationError('reference', error.message) : error;
  }
}
