export { HistoryError } from './history-error';
export type * from './history-queries';
export type * from './history-source';
export * from './files';
export * from './query';
