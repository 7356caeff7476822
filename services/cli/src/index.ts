export { run } from './program';
export type { Terminal } from './output/terminal';
