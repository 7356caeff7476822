export * from './ports';
export { crc32c } from './crc32c';
export { decodeConfig, encodeConfig } from './config-codec';
export {
  BLOCK_FORMAT_VERSION,
  BLOCK_HEADER_BYTES,
  blockCodec,
  bodyOf,
  encodeLevel,
  endOf,
  LOG_ORIGIN,
  openBlock,
  peekBlock,
  type OpenedBlock,
} from './block-codec';
export { MemoryKeyValueStore, type MemoryDiskOptions } from './testing/memory-key-value-store';
export { MemoryTailMarkerFile } from './testing/memory-tail-marker-file';
export { CallbackQueue, type DiskOperation, type DiskScheduler } from './testing/scheduling';
export { journalRecordBytes, readJournalHeader, readJournalRecords, decodeJournalMark, type JournalMark } from './journal-codec';
export { JournaledStore, type JournaledStoreOptions } from './journaled-store';
export { MemoryJournalFile } from './testing/memory-journal-file';
export { LogStore, type LogStoreOptions, type OpenedLog } from './log-store';
export { openChunk, sealChunk, type OpenedChunk, type SnapshotInfo } from './snapshot-codec';
export { CONFIRMED, UNCONFIRMED, type Provenance } from './snapshot-provenance';
export { SnapshotStore, type PartialSnapshot, type SnapshotStoreOptions } from './snapshot-store';
export { SnapshotWriter } from './snapshot-writer';
export { SegmentedStore } from './segmented-store';
export { SerialQueue } from './serial-queue';
export { decodeTailMarker } from './tail-marker-codec';
export type { BootstrapDecision } from './record-codec';
