import type { ReplicaId } from '@grove/raft';
import type { Bounds, LimitedEvent } from './bounds';
import type { Observation } from './invariants';
import type { Network } from './network';
import { Numbering } from './numbering';
import { Replica, STATELESS, type Action, type Outcome } from './replica';
import { StateCodec } from './state-codec';

/** The result of one action on one replica state. States, messages and observations are identified by their numbers. */
export interface Step {
  readonly id: ReplicaId;
  readonly action: Action;
  readonly next: number;
  readonly sent: readonly { readonly channel: number; readonly message: number }[];
  readonly observation: number;
  /** The message of the exception that the action threw, or null. */
  readonly error: string | null;
}

interface ReplicaState {
  readonly encoded: string;
  choices: readonly { readonly limit: LimitedEvent | null; readonly action: Action; step: Step | null }[] | null;
  readonly deliveries: Map<number, Step>;
}

/**
 * Numbers the states of single replicas, and caches their steps. A replica's step depends only on its own state, which recurs in many
 * cluster states, so Raft runs once for each distinct pair of state and action.
 */
export class ReplicaSteps {
  readonly observations = new Numbering<string, Observation>();
  private readonly codec = new StateCodec(STATELESS);
  private readonly states = new Numbering<string, ReplicaState>();

  constructor(
    private readonly bounds: Bounds,
    private readonly network: Network,
  ) {}

  /** Returns a step without any effect that leads to a replica's initial state. */
  initial(id: ReplicaId): Step {
    return this.run(id, this.states.at(this.numberOf(new Replica(id, this.bounds))), { type: 'sync' });
  }

  /** Calls `visit` with each step, other than a delivery, whose limit `isAllowed`. */
  forEachChoice(
    id: ReplicaId,
    number: number,
    isAllowed: (limit: LimitedEvent) => boolean,
    visit: (step: Step, limit: LimitedEvent | null) => void,
  ): void {
    const state = this.states.at(number);
    state.choices ??= this.decode(state)
      .choices()
      .filter(({ limit }) => limit === null || limit === 'elections' || this.bounds[limit] !== undefined)
      .map(({ limit, action }) => ({ limit, action, step: null }));
    for (const choice of state.choices) {
      if (choice.limit === null || isAllowed(choice.limit)) visit((choice.step ??= this.run(id, state, choice.action)), choice.limit);
    }
  }

  delivery(id: ReplicaId, number: number, message: number): Step {
    const state = this.states.at(number);
    let step = state.deliveries.get(message);
    if (step === undefined) {
      step = this.run(id, state, this.network.deliveryOf(message));
      state.deliveries.set(message, step);
    }
    return step;
  }

  private run(id: ReplicaId, state: ReplicaState, action: Action): Step {
    const replica = this.decode(state);
    let outcome: Outcome;
    try {
      outcome = replica.perform(action);
    } catch (error) {
      return { id, action, next: -1, sent: [], observation: -1, error: String(error) };
    }
    const observation: Observation = { id, view: replica.view, reads: outcome.reads };
    return {
      id,
      action,
      next: this.numberOf(replica),
      sent: outcome.sent.map(({ to, message }) => this.network.route(id, to, message)),
      observation: this.observations.numberOf(JSON.stringify(observation), () => observation),
      error: null,
    };
  }

  private numberOf(replica: Replica): number {
    return this.states.numberOf(this.codec.encode(replica), (encoded) => ({ encoded, choices: null, deliveries: new Map() }));
  }

  private decode({ encoded }: ReplicaState): Replica {
    return this.codec.decode(encoded) as Replica;
  }
}
