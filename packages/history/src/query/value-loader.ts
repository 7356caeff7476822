import { IMPLICIT_CONTAINER, type SnapshotVisitor } from '@grove/tree';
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

/** Returns the states that an item of a result needs. Zeros are ignored. */
type StatesOf<Item> = (item: Item) => readonly number[];

/** What a create, put or setData gave to one znode. */
interface WrittenValues {
  readonly kind: number;
  readonly owner: number;
  /** A view of the log block. */
  readonly data: Uint8Array;
  readonly noData: boolean;
}

const EMPTY_PERSISTENT: WrittenValues = { kind: NodeKindNumber.persistent, owner: 0, data: NO_BYTES, noData: false };
const EMPTY_IMPLICIT: WrittenValues = { ...EMPTY_PERSISTENT, kind: NodeKindNumber.container, owner: IMPLICIT_CONTAINER };

/** Reads the values that states only refer to. Each pass reads the log in zxid order. */
export class ValueLoader {
  /** The data of the current run that the states do not hold, by state. */
  private readonly runData = new Map<number, Uint8Array>();

  constructor(
    private readonly query: QueryState,
    private readonly base: BaseSnapshot,
  ) {}

  /** Reads the kind, owner and data length of the states of some items, so that their Stats are complete. */
  async completeStats<Item>(items: readonly Item[], statesOf: StatesOf<Item>): Promise<void> {
    const { states, log, budget } = this.query;
    const needsKind = (state: number): boolean => states.word(state, Word.kind) === 0;
    const needsLength = (state: number): boolean => states.word(state, Word.dataLength) === UNKNOWN_LENGTH;
    const requests: number[] = [];
    const zxids: number[] = [];
    const request = (state: number, zxid: number): void => {
      requests.push(state);
      zxids.push(zxid);
    };
    await budget.forEach(items, (item) => {
      for (const state of statesOf(item)) {
        if (state === 0) continue;
        const [czxid, mzxid] = [states.number(state, Numeric.czxid), states.number(state, Numeric.mzxid)];
        if (needsKind(state)) request(state, czxid);
        if (needsLength(state) && !(needsKind(state) && mzxid === czxid)) request(state, mzxid);
      }
    });
    for (const index of zxids.map((_, at) => at).sort((one, other) => (zxids[one] ?? 0) - (zxids[other] ?? 0))) {
      const state = requests[index] ?? 0;
      const zxid = zxids[index] ?? 0;
      if (!log.has(zxid)) await log.load(zxid);
      if (needsKind(state) && zxid === states.number(state, Numeric.czxid)) {
        const { kind, owner } = this.written(state, zxid, Word.createPart);
        states.setWord(state, Word.kind, kind);
        states.setNumber(state, Numeric.owner, owner);
      }
      if (needsLength(state) && zxid === states.number(state, Numeric.mzxid)) {
        const { data, noData } = this.written(state, zxid, Word.dataPart);
        states.offerData(state, data, 0, data.length, noData);
      }
    }
  }

  /**
   * Yields the items in runs whose data fits in memory. During a run, `dataOf` returns the data of the states that `statesOf` lists for
   * its items. Their Stats must be complete.
   */
  async *runs<Item>(items: readonly Item[], statesOf: StatesOf<Item>): AsyncIterable<readonly Item[]> {
    const { states, budget } = this.query;
    for (let start = 0, end = 0; start < items.length; start = end) {
      const missing = new Set<number>();
      let bytes = 0;
      for (let item = items[end]; item !== undefined && (end === start || bytes < budget.maxBytes * RUN_DATA_SHARE); item = items[++end]) {
        if (end % PAUSE_INTERVAL === 0) await budget.pause();
        for (const state of statesOf(item)) {
          if (state === 0 || states.missingBytes(state) === 0 || missing.has(state)) continue;
          missing.add(state);
          bytes += states.missingBytes(state) + ARRAY_OVERHEAD_BYTES;
        }
      }
      budget.charge(bytes);
      await this.readFromBase([...missing].filter((state) => states.hasFlag(state, Flag.dataInBase)));
      await this.readFromLog([...missing].filter((state) => !states.hasFlag(state, Flag.dataInBase)));
      for (let at = start; at < end; at += PAUSE_INTERVAL) {
        yield items.slice(at, Math.min(end, at + PAUSE_INTERVAL));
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
    const neededPositions = new Set(list.map((state) => states.word(state, Word.path)));
    const found = new Map<number, Uint8Array>();
    let path = 0;
    const visitor: SnapshotVisitor = {
      selects: (bytes, start, end) => {
        path = paths.find(bytes, start, end);
        return neededPositions.has(path);
      },
      znode: ({ bytes, dataStart, dataEnd }) => found.set(path, new Uint8Array(bytes.subarray(dataStart, dataEnd))),
    };
    await this.query.scan(this.base, visitor, () => found.size === neededPositions.size);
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
    const isImplicit = operation.forRecipe && operation.kind === NodeKindNumber.container && states.hasRecipeZnodesAt(zxid);
    if (isParent || operation.field === OperationField.setQuota) return isImplicit ? EMPTY_IMPLICIT : EMPTY_PERSISTENT;
    return {
      kind: operation.kind === 0 ? NodeKindNumber.persistent : operation.kind,
      owner: operation.kind === NodeKindNumber.ephemeral ? entry.sessionId : isImplicit ? IMPLICIT_CONTAINER : operation.ttlMs,
      data: entry.buffer.subarray(operation.dataStart, operation.dataEnd),
      noData: operation.noData,
    };
  }
}
