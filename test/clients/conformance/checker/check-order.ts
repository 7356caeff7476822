/** Compares what the clients reported with the changes that the cluster has applied. It uses no client code. */
import { AppliedChanges, type IndexedChange } from './applied-changes';
import { INITIAL, type AppliedChange, type CallRecord, type ClientHistory } from './history';

export type Rule =
  | 'write of no client'
  | 'write lost'
  | 'write doubled'
  | 'wrong result'
  | 'failed write applied'
  | 'write out of order'
  | 'write applied late'
  | 'stale read'
  | 'read of a later write'
  | 'wrong event'
  | 'event after its data'
  | 'stale cache';

export interface Violation {
  readonly rule: Rule;
  readonly detail: string;
}

type Report = (rule: Rule, detail: string) => void;

/** A call with the change that it made or read, if any. */
interface Effect {
  readonly call: CallRecord;
  readonly change: IndexedChange | undefined;
  readonly report: Report;
}

export function checkOrder(changes: readonly AppliedChange[], clients: readonly ClientHistory[]): Violation[] {
  const applied = new AppliedChanges(changes);
  const issued = new Set([INITIAL, ...clients.flatMap(({ calls }) => calls.flatMap(({ value }) => value ?? []))]);
  const violations: Violation[] = changes
    .filter(({ data }) => !issued.has(data))
    .map((change) => ({ rule: 'write of no client', detail: JSON.stringify(change) }));
  for (const client of clients) {
    const report: Report = (rule, detail) => violations.push({ rule, detail: `${client.name}: ${detail}` });
    const effects = client.calls.map((call, index): Effect => {
      const data = call.value ?? (call.outcome.type === 'read' ? call.outcome.data : null);
      return {
        call,
        change: applied.find(call.paths[0], data),
        report: (rule, detail) => report(rule, `call ${index} ${JSON.stringify(call)}: ${detail}`),
      };
    });
    for (const effect of effects) checkOutcome(effect, applied);
    checkAgainstEarlierCalls(effects);
    checkAgainstLaterWrites(effects);
    checkEventSequences(client, applied, report);
    checkEventsPrecedeResults(client, effects);
    checkCache(effects, applied);
  }
  return violations;
}

function checkOutcome({ call: { value, paths, outcome }, change, report }: Effect, applied: AppliedChanges): void {
  if (value !== undefined) {
    const copies = applied.withValue(value);
    const zxids = [...new Set(copies.map(({ zxid }) => zxid))];
    const changedPaths = copies.map(({ path }) => path).join();
    if (zxids.length > 1) report('write doubled', `applied at ${zxids.join(', ')}`);
    else if (zxids.length === 1 && changedPaths !== paths.join()) report('wrong result', `changed ${changedPaths}`);
    if (outcome.type === 'failed' && zxids.length > 0) report('failed write applied', `applied at ${zxids.join(', ')}`);
    if (outcome.type === 'written' && zxids.length === 0) {
      report('write lost', 'never applied');
      return;
    }
  }
  if ('zxid' in outcome && outcome.zxid !== change?.zxid) report('wrong result', `the value has the zxid ${change?.zxid}`);
}

/** Every call must take effect in a state that includes the effects of all earlier calls, even of those that were given up. */
function checkAgainstEarlierCalls(effects: readonly Effect[]): void {
  let latestWrite = { zxid: 0, isUnknown: false };
  let latestReadZxid = 0;
  for (const { call, change, report } of effects) {
    if (change === undefined) continue;
    if (call.value !== undefined) {
      if (change.zxid > latestWrite.zxid) latestWrite = { zxid: change.zxid, isUnknown: call.outcome.type === 'unknown' };
      else {
        const rule = latestWrite.isUnknown ? 'write applied late' : 'write out of order';
        report(rule, `applied at ${change.zxid}, but an earlier write was applied at ${latestWrite.zxid}`);
      }
      continue;
    }
    const replaced = `the value was replaced at ${change.replacedAtZxid}`;
    if (change.replacedAtZxid <= latestWrite.zxid)
      report(latestWrite.isUnknown ? 'write applied late' : 'stale read', `${replaced}; an earlier write has the zxid ${latestWrite.zxid}`);
    else if (change.replacedAtZxid <= latestReadZxid) report('stale read', `${replaced}; an earlier read saw the zxid ${latestReadZxid}`);
    latestReadZxid = Math.max(latestReadZxid, change.zxid);
  }
}

/** A read must not see a state that includes a later write of its client, even if that write has an unknown outcome (P2). */
function checkAgainstLaterWrites(effects: readonly Effect[]): void {
  let nextWriteZxid = Infinity;
  for (const { call, change, report } of effects.toReversed()) {
    if (change === undefined) continue;
    if (call.value !== undefined) nextWriteZxid = Math.min(nextWriteZxid, change.zxid);
    else if (change.zxid >= nextWriteZxid) report('read of a later write', `a later write was applied at ${nextWriteZxid}`);
  }
}

/** The events of a watch must be a contiguous part of the applied changes. */
function checkEventSequences({ watches }: ClientHistory, { all }: AppliedChanges, report: Report): void {
  for (const [index, { afterZxid, events }] of watches.entries()) {
    const [first] = events;
    const start = all.findIndex(({ zxid, path }) => zxid > afterZxid || (zxid === first?.zxid && path === first.path));
    const wrong = events.findIndex(({ zxid, path, data }, offset) => {
      const expected = start < 0 ? undefined : all[start + offset];
      return zxid !== expected?.zxid || path !== expected.path || (data !== '' && data !== expected.data);
    });
    if (wrong >= 0)
      report(
        'wrong event',
        `event ${wrong} of watch ${index} is ${JSON.stringify(events[wrong])}, not ${JSON.stringify(all[start + wrong])}`,
      );
  }
}

function checkEventsPrecedeResults({ watches }: ClientHistory, effects: readonly Effect[]): void {
  for (const { call, report } of effects) {
    const watch = watches[call.watch?.index ?? -1];
    if (call.watch === null || watch === undefined || !('zxid' in call.outcome) || call.outcome.zxid <= watch.afterZxid) continue;
    const { zxid } = call.outcome;
    const last = watch.events[call.watch.eventCount - 1];
    const next = watch.events[call.watch.eventCount];
    // A multi has several events with one zxid.
    const isMissing = last === undefined || last.zxid < zxid || (next?.zxid === zxid && call.paths.includes(next.path));
    if (isMissing) report('event after its data', `the last event had the zxid ${last?.zxid}`);
  }
}

function checkCache(effects: readonly Effect[], applied: AppliedChanges): void {
  const latest = new Map<string, number>();
  for (const { call, report } of effects) {
    if (call.cached === undefined) continue;
    const [path] = call.paths;
    const zxid = applied.find(path, call.cached)?.zxid ?? 0;
    if (zxid === 0) report('stale cache', 'the znode never had the cached value');
    else if (zxid < (latest.get(path) ?? 0)) report('stale cache', `the cache went back from ${latest.get(path)} to ${zxid}`);
    else if (call.cacheReloading !== true && 'zxid' in call.outcome && zxid < call.outcome.zxid)
      report('stale cache', `the cached value has the zxid ${zxid}`);
    latest.set(path, zxid);
  }
}
