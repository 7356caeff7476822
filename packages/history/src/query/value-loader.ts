import type { SnapshotVisitor } from '@grove/tree';
import { NodeKindNumber, OperationField } from '@grove/wire';
import type { BaseSnapshot } from '../history-source';
import { PAUSE_INTERVAL } from './query-budget';
import type { QueryState } from './query-state';
import { Flag, Numeric, UNKNOWN_LENGTH, Word } from './znode-states';

/** The share of a query's memory for the data that is read again for one run of items. */
const RUN_DATA_SHARE = 1 / 8;
/** The memory that a separate array takes besides its contents. */
const ARRAY_OVERHEAD_BYTES = 256;
const NO_BYTES = new Uint8Array(0);

/** What a create, put or setData gave to one znode. */
interface WrittenValues {
  readonly kind: number;
  readonly owner: number;
  /** A view of the log block. */
  readonly data: Uint8Array;
  readonly noData: boolean;
}

const EMPTY_PERSISTENT: WrittenValues = { kind: NodeKindNumber.persistent, owner: 0, data: NO_BYTES, noData: false };

/** Reads the values that states only refer to. Each pass reads the log in zxid order. */
export class ValueLoader {
  /** The data of the current run that the states do not hold, by state. */
  private readonly runData = new Map<number, Uint8Array>();

  constructor(
    private readonly query: QueryState,
    private readonly base: BaseSnapshot,
  ) {}

  /** Reads the kind, owner and data length of states, so that their Stats are complete. The list may contain zeros and duplicates. */
  async completeStats(list: readonly number[]): Promise<void> {
    const { states, log } = this.query;
    // A request is a state for the write of its data, or a negated state for its creation.
    const requests: number[] = [];
    for (const state of list) {
      if (state === 0) continue;
      if (states.word(state, Word.kind) === 0) requests.push(-state);
      if (states.word(state, Word.dataLength) === UNKNOWN_LENGTH) requests.push(state);
    }
    const zxidOf = (request: number): number =>
      request < 0 ? states.number(-request, Numeric.czxid) : states.number(request, Numeric.mzxid);
    requests.sort((one, other) => zxidOf(one) - zxidOf(other));
    for (const request of requests) {
      const zxid = zxidOf(request);
      if (!log.has(zxid)) await log.load(zxid);
      if (request < 0) {
        const { kind, owner } = this.written(-request, zxid, Word.createPart);
        states.setWord(-request, Word.kind, kind);
        states.setNumber(-request, Numeric.owner, owner);
      } else if (states.word(request, Word.dataLength) === UNKNOWN_LENGTH) {
        const { data, noData } = this.written(request, zxid, Word.dataPart);
        states.offerData(request, data, 0, data.length, noData);
      }
    }
  }

  /**
   * Divides `count` items into runs [start, end) whose data fits in memory. During a run, `dataOf` returns the data of the states that
   * `statesOf` lists for its items. Their Stats must be complete.
   */
  async *runs(count: number, statesOf: (item: number) => readonly number[]): AsyncIterable<readonly [number, number]> {
    const { states, budget } = this.query;
    for (let start = 0, end = 0; start < count; start = end) {
      const missing = new Set<number>();
      let bytes = 0;
      for (; end < count && (end === start || bytes < budget.maxBytes * RUN_DATA_SHARE); end += 1) {
        if (end % PAUSE_INTERVAL === 0) await budget.pause();
        for (const state of statesOf(end)) {
          if (state === 0 || states.missingBytes(state) === 0 || missing.has(state)) continue;
          missing.add(state);
          bytes += states.missingBytes(state) + ARRAY_OVERHEAD_BYTES;
        }
      }
      budget.charge(bytes);
      await this.readFromBase([...missing].filter((state) => states.hasFlag(state, Flag.dataInBase)));
      await this.readFromLog([...missing].filter((state) => !states.hasFlag(state, Flag.dataInBase)));
      for (let at = start; at < end; at += PAUSE_INTERVAL) {
        yield [at, Math.min(end, at + PAUSE_INTERVAL)];
        await budget.pause();
      }
      this.runData.clear();
      budget.charge(-bytes);
    }
  }

  dataOf(state: number): Uint8Array {
    return this.runData.get(state) ?? this.query.states.heldData(state);
  }

  private async readFromBase(list: readonly number[]): Promise<void> {
    if (list.length === 0) return;
    const { paths, states } = this.query;
    const wanted = new Set(list.map((state) => states.word(state, Word.path)));
    const found = new Map<number, Uint8Array>();
    let path = 0;
    const visitor: SnapshotVisitor = {
      selects: (bytes, start, end) => {
        path = paths.find(bytes, start, end);
        return wanted.has(path);
      },
      znode: ({ bytes, dataStart, dataEnd }) => found.set(path, new Uint8Array(bytes.subarray(dataStart, dataEnd))),
    };
    await this.query.scan(this.base, visitor, () => found.size === wanted.size);
    for (const state of list) this.runData.set(state, found.get(states.word(state, Word.path)) ?? NO_BYTES);
  }

  private async readFromLog(list: number[]): Promise<void> {
    const { states, log } = this.query;
    list.sort((one, other) => states.number(one, Numeric.mzxid) - states.number(other, Numeric.mzxid));
    for (const state of list) {
      const zxid = states.number(state, Numeric.mzxid);
      if (!log.has(zxid)) await log.load(zxid);
      this.runData.set(state, new Uint8Array(this.written(state, zxid, Word.dataPart).data));
    }
  }

  private written(state: number, zxid: number, partField: number): WrittenValues {
    const { paths, states, log } = this.query;
    const { entry, operation } = log.writeAt(zxid, states.word(state, partField));
    // A znode with a shorter path than the operation's was created as a missing parent.
    const isParent = paths.lengthOf(states.word(state, Word.path)) < operation.pathEnd - operation.pathStart;
    if (isParent || operation.field === OperationField.setQuota) return EMPTY_PERSISTENT;
    return {
      kind: operation.kind === 0 ? NodeKindNumber.persistent : operation.kind,
      owner: operation.kind === NodeKindNumber.ephemeral ? entry.sessionId : operation.ttlMs,
      data: entry.buffer.subarray(operation.dataStart, operation.dataEnd),
      noData: operation.noData,
    };
  }
}
