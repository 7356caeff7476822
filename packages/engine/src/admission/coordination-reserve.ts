import { NodeKindNumber, OperationField, decodeUtf8, parentOf, type OperationReader, type OperationView } from '@grove/wire';
import type { UnaryCall } from '../api';
import type { Context } from '../context';

/** The most data that a coordination znode can have. */
const DATA_BYTES_MAX = 1024;
/** Coordination may take a quota's znode count to twice its hard limit, plus this. A queue can need one attempt record per item. */
const QUOTA_EXTRA_ZNODES = 10_000;
/** How much the znodes may grow under resource pressure, as a share of the memory limit. */
const RESERVE_SHARE = 1 / 64;
const RESERVE_BYTES_MIN = 4 * 1024 * 1024;
/** Growth is counted after this many admitted writes. By then, the data that was in flight when the pressure began has been applied. */
const UNCOUNTED_WRITES = 1_000;

export type Exemption = Pick<UnaryCall, 'isForTake' | 'isCoordination'>;

/**
 * Admits the small znodes by which live clients coordinate, such as lock nodes and registrations, when a quota or resource pressure refuses
 * data. Without them, the workers that would remove the data would stop.
 */
export class CoordinationReserve {
  /** Identifies the period of pressure that `writes` and `baseBytes` belong to. */
  private pressureSinceMs = NaN;
  private writes = 0;
  private baseBytes = 0;

  constructor(private readonly context: Context) {}

  /** The share of the reserve that is in use. */
  get usedShare(): number {
    const { memory, options, pressure } = this.context;
    if (pressure.refused === 0 || pressure.changedMs !== this.pressureSinceMs) return 0;
    return (memory.znodeBytes - this.baseBytes) / Math.max(RESERVE_BYTES_MIN, options.memoryMaxBytes * RESERVE_SHARE);
  }

  /** Returns true if a write that adds data is admitted despite resource pressure. */
  admits(buffer: Uint8Array, write: OperationReader, { isForTake = false, isCoordination = false }: Exemption): boolean {
    const { memory, pressure } = this.context;
    if (!isForTake && !isCoordination && !this.isCoordination(buffer, write)) return false;
    if (pressure.changedMs !== this.pressureSinceMs) [this.pressureSinceMs, this.writes] = [pressure.changedMs, 0];
    if (++this.writes <= UNCOUNTED_WRITES) this.baseBytes = memory.znodeBytes;
    return isForTake || this.usedShare < 1;
  }

  /** Returns true if a write is admitted even if it exceeds a hard quota. */
  mayExceedQuota(buffer: Uint8Array, write: OperationReader, { isForTake = false, isCoordination = false }: Exemption): boolean {
    const { tree } = this.context;
    if (isForTake || !tree.hasQuotas) return isForTake;
    const hasRoom = ({ field, pathStart, pathEnd }: OperationView): boolean => {
      const quota = field === OperationField.create ? tree.quotaCountAt(buffer, pathStart, pathEnd) : null;
      return quota === null || quota.count < 2 * quota.limit + QUOTA_EXTRA_ZNODES;
    };
    return (isCoordination || this.isCoordination(buffer, write)) && partsOf(write).every(hasRoom);
  }

  /** Returns true if the write adds nothing but small ephemeral znodes and the empty parents of recipes. */
  private isCoordination(buffer: Uint8Array, write: OperationReader): boolean {
    return partsOf(write).every((operation) => {
      const { field, kind } = operation;
      const dataBytes = operation.dataEnd - operation.dataStart;
      if (field !== OperationField.create && field !== OperationField.setData) return operation !== write.operation;
      if (dataBytes > DATA_BYTES_MAX) return false;
      if (field === OperationField.setData)
        return this.context.tree.isEphemeral(decodeUtf8(buffer, operation.pathStart, operation.pathEnd) ?? '');
      const isParent = dataBytes === 0 && !operation.sequential && (kind === NodeKindNumber.container || operation.forRecipe);
      return (
        kind === NodeKindNumber.ephemeral || isParent || (dataBytes === 0 && !operation.sequential && this.isForClaims(buffer, operation))
      );
    });
  }

  /** Returns true for the `taken` of a queue with items, which a kazoo worker creates before its first claim. */
  private isForClaims(buffer: Uint8Array, { pathStart, pathEnd }: OperationView): boolean {
    const path = decodeUtf8(buffer, pathStart, pathEnd) ?? '';
    return path.endsWith('/taken') && this.context.tree.itemOrder(parentOf(path)) !== undefined;
  }
}

function partsOf(write: OperationReader): readonly OperationView[] {
  return write.operation.field === OperationField.multi ? write.eachPart() : [write.operation];
}
