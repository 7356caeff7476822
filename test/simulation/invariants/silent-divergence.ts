import type { EngineApi, EnginePorts } from '@grove/engine';
import { SnapshotLoader, type Tree, type TreeOptions } from '@grove/tree';
import { contextOf } from '@grove/engine/testing/engine-context';
import type { HistoryListener } from '../environment/simulated-history';
import type { Report } from '../violation';
import { withholdOutput } from './silent-divergence-clients';
import type { StateDigests } from './state-digests';

const POLL_MS = 100;
/** A replica must find bytes that do not match their checksums within this much of its own running time, without help from its peers. */
const DETECTION_MS_MAX = 4_000;
const REJECTIONS_PER_SECOND_MAX = 8;
/** The invariants that do not depend on the state machine, and so still hold once a wrong state has been stored. */
const ALWAYS_CHECKED = new Set([
  'P11',
  'election safety',
  'log matching',
  'leader completeness',
  'state machine safety',
  'commit rule',
  'early commit',
]);

/** The parts of a process that the checker and the corruption faults use. */
export interface WatchedProcess {
  readonly id: number;
  readonly engine: EngineApi;
  readonly ports: EnginePorts;
  /** The tree that was corrupted, until it is known to be correct again. */
  wrongTree: Tree | null;
  wasCorrupted: boolean;
  /** Whether the process has logged a digest mismatch since its last corruption. */
  hasSeenMismatch: boolean;
  /** The zxid by which a corrupted item had been overwritten or deleted. */
  correctSinceZxid: number;
  /** Whether the state was wrong when the last snapshot began. The wrong item may have been overwritten since. */
  isTakingWrongSnapshot: boolean;
  /** Whether an injected fault keeps the process from finding a wrong state by replaying its log. */
  cannotAudit: boolean;
  isAlive: boolean;
  isSetAside: boolean;
  rejectionsMs: number[];
}

/** Returns the state of a process that is neither starting nor stopping. */
export function treeOf(engine: EngineApi): Tree | null {
  const context = contextOf(engine);
  return context === null || context.isStopped ? null : context.tree;
}

/**
 * Checks P11 while the replicas' memory is corrupted. A replica must detect a wrong state, stop serving, set its data aside and exit, and no
 * correct replica may be outvoted. `StateDigests` checks that a wrong state reaches no other process, through a snapshot or a restart.
 *
 * P11 has two limits. The results of a replica are not checked between a corruption and its detection. And a replica that can neither wait for
 * a majority nor audit its state stores an unconfirmed snapshot: if that state is wrong, the cluster may need an operator.
 */
export class SilentDivergence {
  /** Number of processes that exited because they found their state to be wrong. */
  detected = 0;
  hasCorrupted = false;
  /** The replicas that have stored a wrong, unconfirmed snapshot, and those that have installed any snapshot since. */
  private readonly mayHoldWrongSnapshot = new Set<number>();
  /** The replicas that were outvoted. They distrust their unconfirmed snapshots, even a correct one. */
  private readonly outvoted = new Set<number>();
  private readonly processes = new Map<number, WatchedProcess>();
  private readonly corruptedTrees = new WeakSet<Tree>();

  constructor(
    private readonly report: Report,
    private readonly nowMs: () => number,
    private readonly digests: StateDigests,
  ) {}

  /** Creates and observes the engine of a new process. */
  watch(id: number, ports: EnginePorts, create: (ports: EnginePorts) => EngineApi): EngineApi {
    const setAside = (reason: string): void => {
      process.isSetAside = true;
      ports.history?.discard(reason);
    };
    const engine = create({ ...ports, setAside });
    const process: WatchedProcess = {
      id,
      engine,
      ports,
      wrongTree: null,
      wasCorrupted: false,
      hasSeenMismatch: false,
      correctSinceZxid: 0,
      isTakingWrongSnapshot: false,
      cannotAudit: false,
      isAlive: true,
      isSetAside: false,
      rejectionsMs: [],
    };
    this.processes.set(id, process);
    withholdOutput(engine, ports.clock, () => this.isWrong(id) && !engine.status().diverged);
    return engine;
  }

  processOf(id: number): WatchedProcess | undefined {
    return this.processes.get(id);
  }

  onEnded(id: number): void {
    const process = this.processes.get(id);
    if (process !== undefined) process.isAlive = false;
  }

  /** Whether the replica's state is, or may be, wrong. */
  isWrong(id: number): boolean {
    const process = this.processes.get(id);
    return process?.isAlive === true && holdsWrongTree(process);
  }

  /**
   * Withholds the changes that a process with a wrong state records, because they are among its results. A wrong feature level can also
   * begin a history too early, which then has a gap until the level is really raised. A process that has seen its wrong state differ from a
   * peer's must not keep those changes after a snapshot replaces that state.
   */
  skipCorrupted(listener: HistoryListener): HistoryListener {
    let beganWrong = false;
    return {
      onBegin: (id) => (beganWrong = this.isWrong(id)),
      onBatch: (id, end, changes) => {
        const process = this.processes.get(id);
        // The last batch of a tree arrives after a snapshot has replaced that tree.
        const correctSinceZxid = process?.wrongTree?.appliedZxid ?? process?.correctSinceZxid ?? 0;
        if (!this.isWrong(id) && changes.after >= correctSinceZxid) listener.onBatch(id, end, changes);
      },
      onBase: (...base) => listener.onBase(...base),
      onGap: (id, end, position) => {
        if (!beganWrong) listener.onGap(id, end, position);
        beganWrong = this.isWrong(id);
        const process = this.processes.get(id);
        if (process?.hasSeenMismatch === true && !beganWrong && end <= (process.wrongTree?.appliedZxid ?? -1))
          this.report('P11', `replica ${id} kept the history of a wrong state, although that state had differed from a peer's`);
      },
    };
  }

  /** Whether every corrupted state is gone: its process has exited, or it was replaced or overwritten. */
  get isResolved(): boolean {
    return [...this.processes.keys()].every((id) => !this.isWrong(id));
  }

  get hasStoredWrongState(): boolean {
    return this.mayHoldWrongSnapshot.size > 0;
  }

  /** Whether an invariant no longer applies, because a wrong state had to be stored. */
  excuses(invariant: string): boolean {
    return this.hasStoredWrongState && !ALWAYS_CHECKED.has(invariant);
  }

  /** Follows a corrupted tree, on the clock of its process, until it is gone or equals that of a correct replica. */
  onCorrupted(process: WatchedProcess, tree: Tree, onStillWrong: () => void): void {
    const { id, engine, ports } = process;
    this.hasCorrupted = true;
    if (!this.corruptedTrees.has(tree)) this.checkSnapshotsOf(process, tree);
    this.corruptedTrees.add(tree);
    process.wasCorrupted = true;
    process.hasSeenMismatch = false;
    process.wrongTree = tree;
    const states: { readonly zxid: number; readonly digest: string; readonly isIntact: boolean }[] = [];
    let undetectedMs = 0;
    const poll = (): void => {
      if (process.wrongTree !== tree || !this.isWrong(id)) return;
      onStillWrong();
      const timer = ports.clock.setTimer(POLL_MS, poll);
      if (treeOf(engine) === null || engine.status().diverged) return;
      const isIntact = matchesItsChecksums(tree);
      states.push({ zxid: tree.appliedZxid, digest: tree.digest(), isIntact });
      // Once the corruption shows in the digest, it may be left to the peers.
      const differs = states.some(({ zxid, digest }) => (this.digests.at(zxid) ?? digest) !== digest);
      undetectedMs = isIntact || differs ? 0 : undetectedMs + POLL_MS;
      if (undetectedMs > DETECTION_MS_MAX) this.report('P11', `replica ${id} has not noticed that its memory is corrupted`);
      if (!isIntact || !states.some((state) => state.isIntact && this.digests.at(state.zxid) === state.digest)) return;
      process.wrongTree = null;
      process.correctSinceZxid = tree.appliedZxid;
      ports.clock.clearTimer(timer);
    };
    poll();
  }

  /** Called when a process exits with a fatal error or an exception. Returns true if a corruption explains it. */
  onFailed(id: number, reason: string, error: Error | null = null): boolean {
    const process = this.processes.get(id);
    const isUnverifiable = reason.startsWith('state cannot be verified');
    const isOutvoted = isUnverifiable || reason.startsWith('state diverged');
    // A wrong origin position skips an entry. The forwarder notices that at the next entry, which also corrects the position.
    if (process?.wasCorrupted === true && error?.message.startsWith('forwarded entry') === true) return true;
    if (!isOutvoted && !reason.startsWith('state is corrupted')) return process !== undefined && holdsWrongTree(process);
    this.detected++;
    if (isOutvoted) this.outvoted.add(id);
    if (process?.isSetAside !== true) this.report('P11', `replica ${id} did not set its data aside: ${reason}`);
    else if (isUnverifiable ? !process.cannotAudit : !process.wasCorrupted && !this.mayHoldWrongSnapshot.has(id))
      this.report('P11', `replica ${id} was correct, but: ${reason}`);
    return true;
  }

  /** Called for every log line. Returns true if a corruption explains an error. */
  onLog(id: number, message: string): boolean {
    const process = this.processes.get(id);
    const isStored =
      message.startsWith('storing a snapshot that no majority') && process?.isTakingWrongSnapshot === true && process.cannotAudit;
    if (isStored || (this.hasStoredWrongState && message.startsWith('installed a snapshot'))) this.mayHoldWrongSnapshot.add(id);
    if (message.endsWith('failed verification')) this.onRejected(id);
    if (message.includes('no intact snapshot reaches')) return this.outvoted.has(id);
    if (!message.startsWith('state digest mismatch')) return false;
    if (process !== undefined && this.isWrong(id)) process.hasSeenMismatch = true;
    return this.hasCorrupted;
  }

  /** Called when a process sends a message that exposes its state. */
  onStateExposed(id: number): void {
    const process = this.processes.get(id);
    if (process?.wasCorrupted !== true || !process.engine.status().diverged) return;
    this.report('P11', `replica ${id} served a client at ${this.nowMs()} ms although it knew that its state had diverged`);
  }

  /** A majority would confirm a snapshot that has the correct digest, so the writer must not finish one that cannot be loaded. */
  private checkSnapshotsOf(process: WatchedProcess, tree: Tree): void {
    const { id } = process;
    const begin = tree.beginSnapshot.bind(tree);
    tree.beginSnapshot = () => {
      process.isTakingWrongSnapshot = this.isWrong(id);
      const cursor = begin();
      const { zxid, digest } = cursor;
      const next = cursor.next.bind(cursor);
      const chunks: Uint8Array[] = [];
      cursor.next = (maxBytes) => {
        const chunk = next(maxBytes);
        if (chunk !== null) chunks.push(chunk);
        else if (this.digests.at(zxid) === digest && !canBeLoaded(tree, chunks, zxid, digest))
          this.report('P11', `replica ${id} wrote a snapshot of its corrupted state at zxid ${zxid}`);
        return chunk;
      };
      return cursor;
    };
  }

  private onRejected(id: number): void {
    const process = this.processes.get(id);
    if (process === undefined) return;
    process.rejectionsMs = [...process.rejectionsMs.filter((atMs) => atMs > this.nowMs() - 1_000), this.nowMs()];
    const { length } = process.rejectionsMs;
    if (length > REJECTIONS_PER_SECOND_MAX) this.report('P11', `replica ${id} rejected a snapshot ${length} times within a second`);
  }
}

function holdsWrongTree({ engine, wrongTree }: WatchedProcess): boolean {
  return wrongTree !== null && wrongTree === (treeOf(engine) ?? wrongTree);
}

function canBeLoaded(tree: Tree, chunks: readonly Uint8Array[], zxid: number, digest: string): boolean {
  const loader = new SnapshotLoader((tree as unknown as { options: TreeOptions }).options);
  try {
    for (const chunk of chunks) loader.add(chunk);
    loader.finish(zxid, digest);
    return true;
  } catch {
    return false;
  }
}

/** Uses the tree's full audit, which shares no traversal with the background verification. */
function matchesItsChecksums(tree: Tree): boolean {
  try {
    return tree.recomputeDigest() === tree.digest();
  } catch {
    return false;
  }
}
