import { guard } from './listener-errors';
import type { ClientClock } from './ports';
import type { SessionState, StateListener } from './session-state';

/** Holds the session state, and reports its changes to listeners in order. */
export class StateNotifier {
  private readonly listeners = new Set<StateListener>();
  /** Queue of state changes to report to listeners. The first element is the one currently being reported. */
  private readonly changes: { readonly state: SessionState; readonly previous: SessionState }[] = [];
  private currentState: SessionState = 'CONNECTING';

  constructor(private readonly clock: ClientClock) {}

  get state(): SessionState {
    return this.currentState;
  }

  /** Returns a function that removes the listener. */
  subscribe(listener: StateListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  setState(state: SessionState): void {
    const previous = this.currentState;
    if (state === previous) return;
    this.currentState = state;
    this.changes.push({ state, previous });
    // If this is a re-entrant call from a listener, return. The outer call's loop reports this state change after the change that it is
    // currently reporting.
    if (this.changes.length > 1) return;
    for (let change = this.changes[0]; change !== undefined; change = this.changes[0]) {
      const { state: next, previous: last } = change;
      for (const listener of [...this.listeners]) guard(this.clock, () => listener(next, last));
      this.changes.shift();
    }
  }
}
