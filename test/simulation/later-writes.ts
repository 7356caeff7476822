import type { ReferenceTree } from '@grove/tree/dist/testing/reference-tree';
import type { RequestRecord } from './history';
import { sameValue } from './invariants/same-value';

/** A read whose response shows a write that its session sent after the read. */
export interface ShownWrite {
  readonly read: RequestRecord;
  readonly writeZxid: number;
}

/**
 * Finds the reads that show a later write of their session (P2). A read may be answered at or after the zxid of such a write. But the
 * write must not change the read's result in the reference tree, and no Stat in the response may be as recent as the write.
 */
export class LaterWrites {
  readonly shown: ShownWrite[] = [];
  private readonly readsBySession = new Map<number, RequestRecord[]>();

  constructor(
    private readonly tree: ReferenceTree,
    reads: readonly RequestRecord[],
  ) {
    for (const read of reads) {
      const known = this.readsBySession.get(read.sessionId);
      if (known === undefined) this.readsBySession.set(read.sessionId, [read]);
      else known.push(read);
    }
  }

  /** Calls `apply`, which applies a session's write to the tree, and compares the session's earlier reads before and after it. */
  around<Result>(sessionId: number, sequence: number, writeZxid: number, apply: () => Result): Result {
    const overtaken = (this.readsBySession.get(sessionId) ?? []).filter(
      ({ precedingWrites = Infinity, answer, operation }) =>
        precedingWrites < sequence && answer !== null && answer.zxid >= writeZxid && operation.type !== 'whoAmI',
    );
    const before = overtaken.map((read) => this.evaluate(read));
    const result = apply();
    // A copy from an earlier connection can be logged and refused. The write then takes effect only when it is sent again.
    if ((this.tree.sessions.get(sessionId)?.lastSequence ?? sequence) < sequence) return result;
    for (const [at, read] of overtaken.entries()) {
      if (hasStatSince(read.answer?.result, writeZxid) || !sameValue(before[at], this.evaluate(read))) this.shown.push({ read, writeZxid });
    }
    return result;
  }

  /** Returns the current state of everything that the read returned. */
  private evaluate({ operation, sessionId, identities, answer }: RequestRecord): unknown {
    if (operation.type !== 'getChildren') {
      const { code, result } = this.tree.read(operation, sessionId, identities);
      return { code, result: { ...result, cursor: undefined } };
    }
    const { code, stat, children } = this.tree.listing(operation.path, sessionId, identities);
    const names = new Set(answer?.result?.type === 'getChildren' ? answer.result.entries?.map(({ name }) => name) : []);
    const entries = children
      .filter(({ name }) => names.has(name))
      .map((child) => [operation.withStat === true && child.stat, operation.withData === true && child.data]);
    return { code, stat, entries };
  }
}

function hasStatSince(value: unknown, zxid: number): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return Object.entries(value).some(([key, field]) => (key === 'mzxid' || key === 'pzxid' ? field >= zxid : hasStatSince(field, zxid)));
}
