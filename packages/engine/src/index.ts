export * from './ports';
export { defaultEngineOptions, fixedLimits } from './defaults';
export { SUPER_IDENTITY } from './admission/caller';
export { Engine } from './engine';
export { beginRecoveredCluster, readDataDir, savedStateLoader } from './state/new-cluster';
export type { RescuedState, RescuedDataDir } from './state/new-cluster';
export type { Inspection } from './inspection';
export type { AuditedOperation, Principal } from '@grove/tree';
export { CREATED_PARENTS_MAX } from '@grove/tree';
