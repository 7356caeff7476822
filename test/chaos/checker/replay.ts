import { ErrorCode } from '@grove/wire';
import { isValidCredential } from './credentials';
import { describe, isWrite, type Call, type History, type Write } from './history';
import { mayFailAsOvertaken, readsOvertakenBy } from './later-writes';
import { Model, type Caller, type ModelChange, type ModelResponse } from './model';
import { difference, writeStatusOf, isAnsweredRead } from './outcome';
import { pageDifference } from './page';
import { UnknownWrites } from './unknown-writes';
import type { Report, Rule } from './report';

/** The result of replaying all writes against the model. */
export interface ReplayResult {
  /** All znode changes, in order. */
  readonly changes: readonly ModelChange[];
  /** For each session ID, the zxid at which the session was closed, or at which it expired and its ephemeral znodes were deleted. */
  readonly sessionEnds: ReadonlyMap<number, { readonly zxid: number; readonly isExpiry: boolean }>;
}

type ObservedChange = History['changes'][number];

/**
 * Applies every write to the model in zxid order, and compares the model's responses with the recorded ones. It checks write results (rule
 * "total order"), each read against the state at exactly that read's zxid ("reads"), permission errors ("access"), and the changes that the
 * observer (a watch on the whole tree) received ("changes"). A write without a response is placed at the zxid at which the observer saw its
 * effect.
 */
export function replay(history: History, report: Report): ReplayResult {
  return new Replay(history, report).run();
}

class Replay {
  private readonly model: Model;
  private readonly sessionEnds = new Map<number, { readonly zxid: number; readonly isExpiry: boolean }>();
  private readonly writes = new Map<number, Call>();
  private readonly observed = new Map<number, ObservedChange[]>();
  private readonly unknown: UnknownWrites;
  private readonly sessionOf: ReadonlyMap<number, number>;
  private readonly clientOf: ReadonlyMap<number, number>;
  private readonly reportedRules = new Set<Rule>();

  constructor(
    private readonly history: History,
    private readonly reportAll: Report,
  ) {
    this.model = new Model(history.address);
    const clients = [...history.clients.values()];
    this.sessionOf = new Map(clients.map(({ client, session }) => [client, session]));
    this.clientOf = new Map(clients.map(({ client, session }) => [session, client]));
    this.unknown = new UnknownWrites(history);
    for (const change of history.changes) {
      this.observed.getOrInsert(change.zxid, []).push(change);
    }
  }

  run(): ReplayResult {
    for (const call of this.history.calls) {
      if (call.operation.type === 'addAuth' && call.answer?.code === ErrorCode.AUTHFAILED && isValidCredential(call.operation)) {
        this.report('access', `a valid credential was rejected: ${describe(call)}`);
      }
      if (!isWrite(call.operation) || writeStatusOf(call) !== 'applied' || call.answer === null) continue;
      const other = this.writes.get(call.answer.zxid);
      if (other !== undefined) this.report('total order', `two writes have the same zxid: ${describe(other)}, ${describe(call)}`);
      if (call.answer.zxid <= 0) this.report('total order', `a write has no zxid: ${describe(call)}`);
      this.writes.set(call.answer.zxid, call);
    }
    const reads = this.history.calls
      .filter((call) => !isWrite(call.operation) && isAnsweredRead(call))
      .sort((a, b) => (a.answer?.zxid ?? 0) - (b.answer?.zxid ?? 0));
    let nextRead = 0;
    const readBelow = (zxid: number): void => {
      for (let read = reads[nextRead]; read !== undefined && (read.answer?.zxid ?? 0) < zxid; read = reads[++nextRead])
        this.compareRead(read);
    };
    const zxids = [...new Set([...this.writes.keys(), ...this.observed.keys()])].sort((a, b) => a - b);
    for (const zxid of zxids) {
      readBelow(zxid);
      this.step(zxid);
    }
    readBelow(Infinity);
    return { changes: this.model.changes, sessionEnds: this.sessionEnds };
  }

  /** Reports only the first violation of each rule, because later ones are usually its consequences. */
  private report(rule: Rule, message: string): void {
    if (this.reportedRules.has(rule)) return;
    this.reportedRules.add(rule);
    this.reportAll(rule, message);
  }

  private step(zxid: number): void {
    const before = this.model.changes.length;
    const observed = this.observed.get(zxid) ?? [];
    const write = this.writes.get(zxid);
    if (write !== undefined) this.applyAnswered(write, zxid);
    else this.applyUnanswered(zxid, observed);
    const expected = this.model.changes.slice(before);
    const problem = changesDiffer(expected, observed);
    if (problem !== null) this.report('changes', `at zxid ${zxid} the observer received ${problem}`);
  }

  private applyAnswered(call: Call, zxid: number): void {
    const operation = call.operation as Write;
    const session = this.sessionOf.get(call.client) ?? 0;
    const end = this.sessionEnds.get(session);
    if (end !== undefined) this.report('ephemerals', `write applied after its session ended at zxid ${end.zxid}: ${describe(call)}`);
    if (operation.type === 'close') {
      this.model.endSession(session, zxid);
      this.sessionEnds.set(session, { zxid, isExpiry: false });
      return;
    }
    const expected = this.apply(call, zxid);
    this.compare(call, expected.code, difference(expected.outcome, call.answer?.outcome ?? {}), 'total order');
  }

  /** Applies a write to the model, and checks that no earlier read of its session shows it. */
  private apply(write: Call, zxid: number): ModelResponse {
    for (const read of readsOvertakenBy(this.history, write, zxid))
      this.report('session order', `${describe(read)} was answered from a state after the later ${describe(write)}`);
    return this.model.apply(write.operation as Exclude<Write, { type: 'close' }>, zxid, this.callerOf(write));
  }

  private compareRead(call: Call): void {
    const { operation } = call;
    if (isWrite(operation)) return;
    // Skip watch operations, because the tree model does not track watches.
    if (operation.type === 'addWatch' || operation.type === 'removeWatches' || operation.type === 'checkWatches') return;
    const caller = this.callerOf(call);
    const expected = this.model.read(operation, caller);
    if (call.answer?.code === ErrorCode.READOVERTAKEN && mayFailAsOvertaken(this.history, call, expected)) return;
    const recorded = call.answer?.outcome ?? {};
    const differs = (): string | null =>
      operation.type === 'getChildren' && (operation.pageSize !== undefined || recorded.entries !== undefined)
        ? pageDifference(this.model, operation, caller, recorded)
        : difference(expected.outcome, recorded);
    this.compare(call, expected.code, expected.code === 0 ? differs() : null, 'reads');
  }

  private callerOf({ client, identities }: Call): Caller {
    return { session: this.sessionOf.get(client) ?? 0, ...(identities !== undefined && { identities }) };
  }

  private compare(call: Call, code: number, problem: string | null, rule: Rule): void {
    const recorded = call.answer?.code ?? 0;
    if (recorded !== code) {
      const isOf = (refusal: number): boolean => recorded === refusal || code === refusal;
      const its = isOf(ErrorCode.NOAUTH) ? 'access' : isOf(ErrorCode.QUOTAEXCEEDED) ? 'quotas' : rule;
      this.report(its, `${describe(call)}: expected code ${code}`);
    } else if (problem !== null) this.report(rule, `${describe(call)}: ${problem}`);
  }

  /**
   * Accounts for changes observed at a zxid that belongs to no acknowledged write. They must come from a write that got no response, the
   * end of a session, or the expiry of container and TTL znodes.
   */
  private applyUnanswered(zxid: number, observed: readonly ObservedChange[]): void {
    const calls = this.unknown.take(observed, (client) => !this.sessionEnds.has(this.sessionOf.get(client) ?? 0));
    for (const call of calls) this.apply(call, zxid);
    if (calls.length > 0) return;
    const [first] = observed;
    if (first === undefined || observed.some(({ event }) => event !== 'deleted')) {
      this.report('changes', `unexplained changes at zxid ${zxid}: ${observed.map(show).join(', ')}`);
      return;
    }
    const owners = new Set(observed.map(({ path }) => this.model.ownerOf(path)));
    owners.delete(0);
    if (owners.size === 0) {
      this.model.reap(
        observed.map(({ path }) => path),
        zxid,
      );
      return;
    }
    // One log entry can expire several sessions, so handle each owner of a deleted ephemeral znode.
    for (const owner of owners) {
      const client = this.clientOf.get(owner);
      const closed = client !== undefined && this.sentClose(client);
      this.model.endSession(owner, zxid);
      this.sessionEnds.set(owner, { zxid, isExpiry: !closed });
    }
  }

  /** Whether the client sent a close request. If it did, the close may have ended its session. */
  private sentClose(client: number): boolean {
    return this.history.clients.get(client)?.calls.some(({ operation }) => operation.type === 'close') ?? false;
  }
}

function changesDiffer(expected: readonly ModelChange[], observed: readonly ObservedChange[]): string | null {
  const expectedChanges = expected.map(({ kind, path }) => `${kind} ${path}`);
  const found = observed.map(({ event, path }) => `${event} ${path}`);
  if (expectedChanges.length === found.length && expectedChanges.every((each, at) => each === found[at])) return null;
  return `[${found.join(', ')}], expected [${expectedChanges.join(', ')}]`;
}

function show({ event, path }: ObservedChange): string {
  return `${event} ${path}`;
}
