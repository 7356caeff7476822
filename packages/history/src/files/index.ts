export { openChangeSource } from './change-source';
export { FileHistoryStore, type FileHistoryOptions, type SegmentRetention } from './file-history-store';
export type { HistoryDisk, ReadableFile, WritableFile } from './history-disk';
