export { openBlockSource } from './block-source';
export { RetainedLog } from './retained-log';
