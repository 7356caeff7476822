import type { ByteReader } from '../encoding/byte-reader';
import type { ImportPhase as MigrationPhase, ImportStateRequest } from '../generated/messages';

export type ImportPhase = 'none' | MigrationPhase;
/** The phases, indexed by their protobuf enum value. */
export const IMPORT_PHASES: readonly ImportPhase[] = ['none', 'importing', 'finished', 'exporting'];

/** Returns true in the phases in which the cluster accepts no writes and serves no ZooKeeper clients. */
export function isMigrating(phase: ImportPhase): boolean {
  return phase === 'importing' || phase === 'exporting';
}

/** The highest `sourceZxid` that a cluster accepts. Zxids end at 2^53, and the other half is left for writes and for recoveries. */
export const IMPORT_SOURCE_ZXID_MAX = 2 ** 52 - 1;

/** The payload of a log entry. The state machine decodes it, so a new field requires a new feature level. */
export type ImportBatch = ImportStateRequest;

/** The fields of ImportStateRequest that `sourceZxidOf` needs. */
const SOURCE_ZXID_FIELD = 3;
const CHANGES_FIELD = 4;

/** Returns the `sourceZxid` of a batch that Grove has encoded, without decoding its changes. */
export function sourceZxidOf(reader: ByteReader): number {
  for (; reader.next() && reader.key < CHANGES_FIELD << 3; reader.skip()) {
    if (reader.key === SOURCE_ZXID_FIELD << 3) return reader.unsigned();
  }
  return 0;
}
