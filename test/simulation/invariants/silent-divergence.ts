import type { EngineApi } from '@grove/engine';
import type { ReplicaProcess } from '../environment/simulated-replica';
import type { Report } from '../violation';

/** Gives access to a field of the replicated state that is invisible to clients but is included in the state digest (checksum). */
interface EngineState {
  readonly live: { tree(): { readonly state: { featureLevel: number } } } | null;
}

/**
 * Checks that silent divergence is detected (P11), by corrupting one field of one replica's in-memory state while no other fault is active.
 * Replicas compare their state digests (checksums) at regular checkpoints, and the other replicas must detect the divergence within the
 * next few checkpoints. The diverged replica must then stop serving and exit, so that it can be rebuilt.
 */
export class SilentDivergence {
  /**
   * The process whose state was corrupted. This property stays set after the process exits, because the process's messages may still be in
   * flight.
   */
  process: ReplicaProcess | null = null;
  /** The false feature level that was written into the corrupted state. */
  corruptedLevel = Infinity;
  private isTreeReplaced = (): boolean => false;

  constructor(
    private readonly report: Report,
    private readonly nowMs: () => number,
  ) {}

  corrupt(process: ReplicaProcess): void {
    const live = process.engine === null ? null : (process.engine as EngineApi & Partial<EngineState>).live;
    if (live === null || live === undefined)
      throw new Error('cannot corrupt the state: the engine has no private field `live`; update this invariant');
    const tree = live.tree();
    tree.state.featureLevel += 1;
    this.corruptedLevel = tree.state.featureLevel;
    this.isTreeReplaced = () => live.tree() !== tree;
    this.process = process;
  }

  /** Whether the corrupted process has exited. */
  get hasExited(): boolean {
    return this.process !== null && !this.process.alive;
  }

  /** Whether the corrupted state is gone, because the process exited or replaced its tree with a snapshot from the leader. */
  get isResolved(): boolean {
    return this.hasExited || this.isTreeReplaced();
  }

  /** Called when a process sends a message that exposes its state. */
  onStateExposed(process: ReplicaProcess): void {
    if (process !== this.process || process.engine?.status().diverged !== true) return;
    this.report('P11', `replica ${process.id} served a client at ${this.nowMs()} ms although it knew that its state had diverged`);
  }
}
