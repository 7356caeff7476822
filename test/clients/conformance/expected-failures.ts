/** A scenario that one client is known to fail. */
export interface ExpectedFailure {
  readonly client: string;
  /** The title of the scenario. */
  readonly title: string;
  /** Appears in the name of the test. */
  readonly reason: string;
  /** The test fails if the scenario passes, or if its error does not match. */
  readonly error: RegExp;
}

export const expectedFailures: readonly ExpectedFailure[] = [
  {
    client: 'java',
    title: 'an idle waiter makes no call per second, and never lists the queue',
    reason: 'each waiter repeats its call every 1 to 4 s',
    error: /toBeLessThan/,
  },
];
