export { startCpuTimer } from './cpu-timer';
export { eventLoopTime, manualTime } from './fake-timers';
export { SeededRandom, seededRandom } from './seeded-random';
export { testSeed } from './test-seed';
