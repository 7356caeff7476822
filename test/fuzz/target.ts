import type { SeededRandom } from '@grove/test-kit';

/** A fuzz target: code that parses untrusted input. */
export interface Target {
  readonly name: string;
  /** Number of inputs per seed. A stateful target is reopened for each seed. */
  readonly inputs: number;
  /** Returns valid encodings to mutate, in addition to the stored corpus. */
  bases(seed: number): readonly Uint8Array[];
  /**
   * Creates the consumer for one seed's inputs. The consumer throws if an invariant is violated, for example if the code under test rejects
   * an input with an untyped error.
   */
  open(random: SeededRandom): { take(input: Uint8Array): void; finish?(): void };
}

export function expectThat(condition: boolean, message: string): void {
  if (!condition) throw new Error(message);
}
