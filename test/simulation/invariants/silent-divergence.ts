import type { EngineApi } from '@grove/engine';
import type { ReplicaProcess } from '../environment/simulated-replica';
import type { Report } from '../violation';

/** Access to a field of the replicated state that clients cannot see but the digest covers. */
interface EngineState {
  readonly live: { tree(): { readonly state: { featureLevel: number } } } | null;
}

/**
 * Checks P11 by corrupting one field of one replica's in-memory state while no other fault is active. The other replicas must detect the
 * divergence at one of the next digest checkpoints. The diverged replica must then stop serving and exit, so that it can be rebuilt.
 */
export class SilentDivergence {
  /** The corrupted process. Still set after it exits, because its messages may be in flight. */
  process: ReplicaProcess | null = null;

  constructor(
    private readonly report: Report,
    private readonly nowMs: () => number,
  ) {}

  corrupt(process: ReplicaProcess): void {
    const live = process.engine === null ? null : (process.engine as EngineApi & Partial<EngineState>).live;
    if (live === null || live === undefined)
      throw new Error('cannot corrupt the state: the engine has no private field `live`; update this invariant');
    live.tree().state.featureLevel += 1;
    this.process = process;
  }

  /** Whether the corrupted process has exited. */
  get hasExited(): boolean {
    return this.process !== null && !this.process.alive;
  }

  /** Called when a process sends a message that exposes its state. */
  onStateExposed(process: ReplicaProcess): void {
    if (process !== this.process || process.engine?.status().diverged !== true) return;
    this.report('P11', `replica ${process.id} served from its state at ${this.nowMs()} ms although it knew that it had diverged`);
  }
}
