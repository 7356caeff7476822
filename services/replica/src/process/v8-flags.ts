import { setFlagsFromString } from 'node:v8';

/** V8 aborts the process if a garbage collection within a fast API call invalidates the calling code. */
export const NO_FAST_API_CALLS = '--no-turbo-fast-api-calls';

/** DESIGN.md, "Use of the runtime", has the reason for each flag and its measured gain. */
export const V8_FLAGS = [
  NO_FAST_API_CALLS,
  '--expose-gc',
  '--heap-growing-percent=300',
  '--max-inlined-bytecode-size=1000',
  '--max-inlined-bytecode-size-cumulative=4500',
];

/** Call this function once, before the program is loaded. Changing a flag while V8 compiles or collects in the background is unsafe. */
export function setV8Flags(): void {
  setFlagsFromString(V8_FLAGS.join(' '));
}
