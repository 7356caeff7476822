import { ChangeNumber, EventType, readUtf8, RequestedValues } from '@grove/tree';
import {
  ByteWriter,
  END_OF_ZXID,
  Right,
  encodeCursor,
  encodeMessage,
  parentOf,
  writeWatchEvent,
  type EncodedEventDetails,
} from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import type { MissedEvents, MissedEventsRequest, QueryContext } from '../history-queries';
import type { HistorySource } from '../history-source';
import { pathEndOf, pathStartOf, positionOf, type Position } from './batch-columns';
import { ChangeWindow, FIRST_WINDOW_CHANGES, WINDOW_GROWTH } from './change-window';
import { Moments } from './moments';
import { endOfZxid, QueryState } from './query-state';
import { ResponsePages } from './response-pages';
import type { ValueLoader } from './value-loader';
import { WatchMatcher, type Match } from './watch-matcher';
import { Flag } from './znode-states';
import { holdsQuotaUsage, ifReadable } from './znode-view';

/** Progress is reported after examining this many changes, even if they produce no events. */
const PROGRESS_CHANGES = 1024 * 1024;

type Window = ChangeWindow<Match>;
type WindowChange = Window['changes'][number];

export async function* missedEvents(
  source: HistorySource,
  request: MissedEventsRequest,
  context: QueryContext,
): AsyncIterable<MissedEvents> {
  const { after, watches } = request;
  const moments = await Moments.of(source.changes, context);
  await moments.zxidOf({ zxid: after.zxid });
  await moments.requireContinuous(after.ordinal === END_OF_ZXID ? after.zxid : after.zxid - 1, context.nowZxid);
  const events = new EventReplay(source, context, new WatchMatcher(watches), after);
  yield* watches.some(({ withData, withPreviousData }) => withData || withPreviousData) ? events.withValues() : events.withoutValues();
}

/** Produces watch events from change records. */
class EventReplay {
  private readonly end: Position;
  private readonly pages = new ResponsePages<Uint8Array>();
  private readonly writer = new ByteWriter(256);

  /** All events up to `position` have been added to a page. */
  constructor(
    private readonly source: HistorySource,
    private readonly context: QueryContext,
    private readonly matcher: WatchMatcher,
    private position: Position,
  ) {
    this.end = endOfZxid(context.nowZxid);
  }

  async *withoutValues(): AsyncIterable<MissedEvents> {
    const query = new QueryState(this.source, this.context, false);
    let examined = 0;
    for await (const { batch, start, end } of query.changes(this.position, this.end, 'oldestFirst')) {
      for (let index = start; index < end; index += 1) {
        const match = this.matcher.match(query, batch, index);
        if (match === null) continue;
        const path = readUtf8(batch.paths, pathStartOf(batch, index), pathEndOf(batch, index));
        const full = this.add(positionOf(batch, index), match, path, {});
        if (full !== null) yield full;
      }
      examined += end - start;
      if (examined >= PROGRESS_CHANGES) {
        examined = 0;
        yield this.flush(positionOf(batch, end - 1));
      }
    }
    yield this.flush(this.end);
  }

  async *withValues(): AsyncIterable<MissedEvents> {
    for (let size = FIRST_WINDOW_CHANGES; this.position !== this.end; size *= WINDOW_GROWTH) {
      const window = new ChangeWindow<Match>(new QueryState(this.source, this.context, true), this.matcher.scope, size);
      const examined = await this.fill(window);
      yield* this.eventsOf(window);
      yield this.flush(examined);
    }
  }

  /** Adds the next changes that produce events. Returns the position of the last change examined. */
  private async fill(window: Window): Promise<Position> {
    const { query } = window;
    let examined = 0;
    for await (const { batch, start, end } of query.changes(this.position, this.end, 'oldestFirst')) {
      for (let index = start; index < end; index += 1) {
        const match = this.matcher.match(query, batch, index);
        if (match === null) continue;
        window.add(batch, index, match);
        if (window.isFull) return positionOf(batch, index);
      }
      examined += end - start;
      if (examined >= PROGRESS_CHANGES) return positionOf(batch, end - 1);
    }
    return this.end;
  }

  private async *eventsOf(window: Window): AsyncIterable<MissedEvents> {
    const { query, changes } = window;
    const values = changes.some(({ details }) => details.values !== 0) ? await window.replay('oldestFirst') : null;
    const withheldBefore = values === null ? null : await this.withheldBefore(window);
    const statesOf = ({ details, before, after }: WindowChange): number[] => [
      (details.values & RequestedValues.previousData) === 0 ? 0 : ifReadable(query, before),
      (details.values & RequestedValues.data) === 0 ? 0 : ifReadable(query, after),
    ];
    await values?.completeStats(changes, statesOf);
    for await (const run of values?.runs(changes, statesOf) ?? [changes]) {
      for (const change of run) {
        const path = query.paths.textOf(change.path);
        const isWithheld = change.zxid < (withheldBefore?.get(change.path) ?? 0);
        const full = this.add(change, change.details, path, values === null ? {} : valuesOf(query, values, change, path, isWithheld));
        if (full !== null) yield full;
      }
    }
  }

  /** Returns, by path ID, the zxid before which a later ACL withholds the values of changes, as `laterAclsOf` in packages/engine does. */
  private async withheldBefore({ query, changes }: Window): Promise<ReadonlyMap<number, number>> {
    const limits = new Map<number, number>();
    const deniedNow = new Set<number>();
    for await (const { batch, start, end } of query.changes(changes[0] ?? this.end, this.end, 'oldestFirst')) {
      for (let index = start; index < end; index += 1) {
        const kind = batch.kinds[index];
        const path =
          kind === ChangeNumber.dataChanged ? 0 : query.paths.find(batch.paths, pathStartOf(batch, index), pathEndOf(batch, index));
        if (path === 0) continue;
        if (kind === ChangeNumber.deleted || query.access.aclGrants(query.aclOf(batch, batch.acls[index]), Right.read))
          deniedNow.delete(path);
        else deniedNow.add(path);
        if (kind === ChangeNumber.aclChanged && deniedNow.has(path)) limits.set(path, batch.zxids[index] ?? 0);
      }
    }
    for (const path of deniedNow) limits.set(path, Infinity);
    return limits;
  }

  /** Adds the events of a change to one page. Returns the preceding events if they fill a response. */
  private add({ zxid, ordinal }: Position, match: Match, path: string, values: EncodedEventDetails): MissedEvents | null {
    const { writer, position } = this;
    const cursor = encodeCursor(zxid, ordinal);
    const events: Uint8Array[] = [];
    const encode = (type: number, eventPath: string, details: EncodedEventDetails): void => {
      writer.reset();
      writeWatchEvent(writer, type, eventPath, zxid, details);
      events.push(new Uint8Array(writer.view()));
    };
    if (match.type !== null) encode(match.type, path, { ...values, cursor });
    if (match.notifiesParent) encode(EventType.childrenChanged, parentOf(path), { cursor });
    const full = this.pages.addAll(
      events,
      events.reduce((bytes, event) => bytes + event.length, 0),
    );
    this.position = { zxid, ordinal };
    return full === null ? null : { events: full, position };
  }

  private flush(position: Position): MissedEvents {
    this.position = position;
    return { events: this.pages.take(), position };
  }
}

/** Returns the values of an event, as `visibleDetails` in packages/engine does for a recent change. */
function valuesOf(query: QueryState, values: ValueLoader, change: WindowChange, path: string, isWithheld: boolean): EncodedEventDetails {
  const { states, access } = query;
  const { before, after, details } = change;
  const needsData = (details.values & RequestedValues.data) !== 0;
  const needsPreviousData = (details.values & RequestedValues.previousData) !== 0;
  // The policy document contains credential hashes. A client that receives no value reads the znode instead.
  if (isWithheld || ifReadable(query, before || after) === 0 || path === POLICY_PATH || holdsQuotaUsage(query, change.path)) {
    return { ...(needsData && { dataAbsent: true }), ...(needsPreviousData && { previousDataAbsent: true }) };
  }
  const childFields = access.hidesChildrenOf(path) ? { pzxid: 0, cversion: 0, numChildren: 0 } : {};
  return {
    ...(needsData && { data: values.dataOf(after), stat: encodeMessage('Stat', { ...states.statOf(after), ...childFields }) }),
    ...(needsData && states.hasFlag(after, Flag.noData) && { noData: true }),
    ...(needsPreviousData && { previousData: values.dataOf(before) }),
    ...(needsPreviousData && states.hasFlag(before, Flag.noData) && { noPreviousData: true }),
  };
}
