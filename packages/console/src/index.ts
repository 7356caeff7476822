export { startConsole, ConsoleError } from './start-console';
export type { ConsoleOptions, RunningConsole } from './start-console';
