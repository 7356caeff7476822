/**
 * Wing and Gong's linearizability check with Lowe's memoization ("Testing for linearizability", 2017). It searches for an order of the
 * operations that is consistent with both real time and a sequential model. It ignores zxids, so it is independent of the rules that rely
 * on them.
 */

export interface Interval<Input, Output> {
  readonly input: Input;
  /**
   * The operation's output, or null if the outcome is unknown. An operation with an unknown outcome may have taken effect at any time after
   * the call, or not at all.
   */
  readonly output: Output | null;
  readonly call: number;
  /** Position of the response, or Infinity if the outcome is unknown. */
  readonly answer: number;
}

export interface Sequential<State, Input, Output> {
  readonly initial: State;
  /** Returns the state after the operation, or null if the operation cannot produce this output. */
  step(state: State, input: Input, output: Output | null): State | null;
  key(state: State): string;
}

interface Tried<State> {
  readonly state: State;
  readonly operation: number;
}

/** Whether the operations are linearizable. The cost depends mainly on how many operations overlap, not on their total number. */
export function isLinearizable<State, Input, Output>(
  model: Sequential<State, Input, Output>,
  history: readonly Interval<Input, Output>[],
): boolean {
  const operations = history.toSorted((a, b) => a.call - b.call);
  const done = new Set<number>();
  const seen = new Set<string>();
  const path: Tried<State>[] = [];
  let left = operations.filter(({ output }) => output !== null).length;
  let state = model.initial;
  let from = 0;
  for (;;) {
    if (left === 0) return true;
    const next = nextChoice(model, operations, done, seen, state, from);
    if (next !== null) {
      path.push({ state, operation: next.operation });
      done.add(next.operation);
      if (operations[next.operation]?.output !== null) left--;
      state = next.state;
      from = 0;
      continue;
    }
    const last = path.pop();
    if (last === undefined) return false;
    done.delete(last.operation);
    if (operations[last.operation]?.output !== null) left++;
    state = last.state;
    from = last.operation + 1;
  }
}

/**
 * Finds the first operation, starting at index `from`, that can be linearized next and leads to a configuration that the search has not
 * visited. A configuration is a set of linearized operations together with the model's state.
 */
function nextChoice<State, Input, Output>(
  model: Sequential<State, Input, Output>,
  operations: readonly Interval<Input, Output>[],
  done: ReadonlySet<number>,
  seen: Set<string>,
  state: State,
  from: number,
): { readonly operation: number; readonly state: State } | null {
  // Find the earliest response among the operations not yet linearized. An operation that started after that response cannot be linearized
  // next.
  let firstResponse = Infinity;
  for (const [at, { answer, call }] of operations.entries()) {
    if (call > firstResponse) break;
    if (!done.has(at)) firstResponse = Math.min(firstResponse, answer);
  }
  for (let at = from; at < operations.length; at++) {
    const operation = operations[at];
    if (operation === undefined || operation.call > firstResponse) return null;
    if (done.has(at)) continue;
    const after = model.step(state, operation.input, operation.output);
    if (after === null) continue;
    const key = `${configuration(done, at)} ${model.key(after)}`;
    if (seen.has(key)) continue;
    seen.add(key);
    return { operation: at, state: after };
  }
  return null;
}

/**
 * Encodes the indexes of the linearized operations (`done` plus `and`) as a short key. The key is the number of consecutive indexes
 * starting at 0, followed by the remaining indexes.
 */
function configuration(done: ReadonlySet<number>, and: number): string {
  let all = 0;
  while (done.has(all) || all === and) all++;
  const above = [...done, and].filter((each) => each > all).sort((a, b) => a - b);
  return `${all}:${above.join(',')}`;
}
