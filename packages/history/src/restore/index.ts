export { restore } from './restore';
export type { RestoreDeps, RestoreOperation } from './restore-deps';
