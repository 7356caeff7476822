const NEEDED_FOR_IO = ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'] as const;

/** Options for `jest.useFakeTimers` with which real sockets keep working, and time advances only if the test advances it. */
export const manualTime = { doNotFake: [...NEEDED_FOR_IO] };

/**
 * Options for `jest.useFakeTimers` with which time advances by itself, but by at most 5 ms per event loop iteration. A loopback exchange
 * within one process takes a few iterations, so a timeout cannot overtake it, however long the process waits for a core.
 *
 * Only the global timers and clocks are affected, not `node:timers/promises`, `AbortSignal.timeout` or the timeouts of sockets.
 */
export const eventLoopTime = { ...manualTime, advanceTimers: 5 };
