import {
  Raft,
  raftDefaults,
  stepTowards,
  type Block,
  type ClusterConfig,
  type Effect,
  type HardState,
  type Input,
  type Message,
  type RaftOptions,
  type ReplicaId,
} from '@grove/raft';
import { configOfIds } from '@grove/raft/testing/cluster';
import { testSealer } from '@grove/raft/testing/sealer';
import type { Bounds, LimitedEvent } from './bounds';
import type { Observation } from './invariants';
import { deepFreeze } from './state-codec';

export const REPLICA_IDS: readonly ReplicaId[] = [1, 2, 3];

/** An event at one replica. */
export type Action =
  | { readonly type: 'input'; readonly input: Input }
  | { readonly type: 'read' }
  | { readonly type: 'sync' }
  | { readonly type: 'timer'; readonly lateMs: number }
  /** A crash and restart. `blocks` is the number of blocks that remain on disk, and `committed` is the recovered commit index. */
  | { readonly type: 'restart'; readonly blocks: number; readonly committed: number; readonly isDamaged: boolean };

/** An action other than a delivery, and the limit that it counts against. */
export interface Choice {
  readonly action: Action;
  readonly limit: LimitedEvent | null;
}

export interface Outcome {
  readonly sent: { readonly to: ReplicaId; readonly message: Message }[];
  readonly reads: Observation['reads'][number][];
}

/** A message of term n advances the recipient's clock to at least n times this, which is long enough for the previous lease to expire. */
const TERM_MS = 10_000;
/** The "random" number of each process. It differs after each restart, because read request IDs rely on that. */
const RANDOM_BY_BOOT = Array.from({ length: 16 }, (_, boot) => () => boot / 16);
/** The objects with functions that a replica refers to. */
export const STATELESS: ReadonlySet<unknown> = new Set([testSealer, ...RANDOM_BY_BOOT]);
const VOTER_SETS = [[1, 2, 3], [1, 2], [1, 3], [2, 3], [1], [2], [3]];
const ORIGIN = deepFreeze({ index: 0, term: 0, chain: 0 });

/** The real Raft class with a disk and a clock. It executes effects as the engine does. Every block has one entry. */
export class Replica {
  private raft: Raft;
  private nowMs = 0;
  private bootCounter = 0;
  private readsStarted = 0;
  private hardState: HardState = deepFreeze({ term: 0, votedFor: null });
  private disk: Block[] = [];
  private writes: Extract<Effect, { type: 'persist' }>[] = [];
  private held: Extract<Effect, { type: 'send' }>[] = [];
  private syncedToken = 0;
  private applied = 0;

  constructor(
    private readonly id: ReplicaId,
    private readonly bounds: Bounds,
  ) {
    this.raft = this.start(0, false);
  }

  /** Returns every action that is possible now, apart from deliveries. */
  choices(): Choice[] {
    const { raft, id } = this;
    const choices: Choice[] = [{ limit: 'reads', action: { type: 'read' } }];
    const offer = (limit: LimitedEvent, input: Input): void => void choices.push({ limit, action: { type: 'input', input } });
    const peers = REPLICA_IDS.filter((peer) => peer !== id);
    if (this.writes.length > 0) choices.push({ limit: null, action: { type: 'sync' } });
    if (raft.role === 'leader') {
      // The late timer makes every retransmission due.
      for (const lateMs of [0, raftDefaults.electionTimeoutMsMax]) choices.push({ limit: 'heartbeats', action: { type: 'timer', lateMs } });
      offer('writes', { type: 'propose', count: 1, body: Uint8Array.of(id), waiting: this.bounds.earlyCommit === true ? peers : [] });
      for (const to of peers) offer('transfers', { type: 'transferLeadership', to });
      if (this.bounds.changes !== undefined) for (const config of this.changes()) offer('changes', { type: 'proposeConfig', config });
    } else if (raft.nextDeadlineMs !== Infinity) {
      choices.push({ limit: 'elections', action: { type: 'timer', lateMs: 0 } });
    }
    for (const peer of peers) if (raft.role === 'leader' || raft.leader === peer) offer('resets', { type: 'peerReset', peer });
    for (let blocks = 0; blocks <= this.disk.length; blocks++) {
      const losesBlocks = blocks < this.disk.length;
      for (const committed of new Set([0, Math.min(this.applied, blocks)])) {
        const action = { type: 'restart', blocks, committed, isDamaged: losesBlocks || raft.damaged } as const;
        choices.push({ limit: losesBlocks ? 'damages' : 'restarts', action });
      }
    }
    return choices;
  }

  perform(action: Action): Outcome {
    const outcome: Outcome = { sent: [], reads: [] };
    switch (action.type) {
      case 'input':
        if (action.input.type === 'message') this.nowMs = Math.max(this.nowMs, action.input.message.term * TERM_MS);
        this.step(action.input, outcome);
        break;
      case 'read':
        this.readsStarted += 1;
        outcome.reads.push({ token: this.readsStarted, index: 'started' });
        this.step({ type: 'readIndex', token: this.readsStarted }, outcome);
        break;
      case 'sync':
        this.sync(outcome);
        break;
      case 'timer':
        this.fireTimer(action.lateMs, outcome);
        break;
      case 'restart':
        this.disk.length = action.blocks;
        this.writes = [];
        this.held = [];
        this.syncedToken = 0;
        this.applied = 0;
        this.bootCounter += 1;
        this.raft = this.start(action.committed, action.isDamaged);
        break;
    }
    if (this.bounds.slowDisks?.includes(this.id) !== true) while (this.writes.length > 0) this.sync(outcome);
    return outcome;
  }

  /** Returns what the invariants need to know about this replica. */
  get view(): Observation['view'] {
    const { raft, disk } = this;
    const log = [...disk];
    for (const write of this.writes) writeBlocks(log, write);
    const positions = (blocks: Block[]) => blocks.map(({ term, chain }) => ({ term, chain }));
    return {
      term: raft.term,
      isLeader: raft.role === 'leader',
      isDamaged: raft.damaged,
      commitIndex: raft.commitIndex,
      applied: this.applied,
      log: positions(log),
      disk: positions(disk),
      diskConfig: disk.reduce((config, block) => block.config ?? config, this.initialConfig),
    };
  }

  private get initialConfig(): ClusterConfig {
    return deepFreeze(this.bounds.learner === true ? configOfIds([1, 2], [3]) : configOfIds(REPLICA_IDS));
  }

  private start(committed: number, damaged: boolean): Raft {
    const { id, hardState, disk, initialConfig: config } = this;
    const appendMessageBytesMax = this.bounds.largeBlocks === true ? 1 : raftDefaults.appendMessageBytesMax;
    const options: RaftOptions = Object.freeze({ ...raftDefaults, id, incarnation: `volume-${id}`, appendMessageBytesMax });
    const random = RANDOM_BY_BOOT[this.bootCounter] ?? Math.random;
    const start = { hardState, snapshot: null, blocks: disk, logStart: ORIGIN, config, damaged, committed, random };
    return new Raft(options, testSealer, start, this.nowMs);
  }

  /** Returns the acceptable changes to every other set of voters. Changes of several voters use joint consensus. */
  private changes(): ClusterConfig[] {
    const { config } = this.raft;
    const current = config.members.flatMap(({ id, voter }) => (voter ? [id] : [])).join();
    return VOTER_SETS.filter((voters) => voters.join() !== current)
      .map((voters) => stepTowards(config, configOfIds(voters)))
      .filter((target) => this.raft.blockerOf(target) === null);
  }

  private fireTimer(lateMs: number, outcome: Outcome): void {
    // Raft treats an overdue timer as a pause of its process, and may only set a new deadline.
    if (this.raft.role !== 'leader' && this.raft.nextDeadlineMs < this.nowMs) this.step({ type: 'tick' }, outcome);
    if (outcome.sent.length > 0) return;
    this.nowMs = Math.max(this.nowMs, this.raft.nextDeadlineMs) + lateMs;
    this.step({ type: 'tick' }, outcome);
  }

  private sync(outcome: Outcome): void {
    const write = this.writes.shift();
    if (write === undefined) return;
    this.hardState = write.hardState ?? this.hardState;
    writeBlocks(this.disk, write);
    this.syncedToken = write.token;
    const waiting = this.held.findIndex(({ after }) => after > write.token);
    outcome.sent.push(...this.held.splice(0, waiting === -1 ? Infinity : waiting));
    this.step({ type: 'persisted', token: write.token }, outcome);
  }

  private step(input: Input, outcome: Outcome): void {
    // Raft keeps the returned array until its next step. Emptying it keeps executed effects from distinguishing equal states.
    const effects = (this.raft.step(this.nowMs, deepFreeze(input)) as Effect[]).splice(0);
    for (const effect of deepFreeze(effects)) {
      if (effect.type === 'persist') this.writes.push(effect);
      else if (effect.type === 'send') (effect.after > this.syncedToken ? this.held : outcome.sent).push(effect);
      else if (effect.type === 'commit') this.applied = effect.index;
      else if (effect.type === 'readReady') outcome.reads.push({ token: effect.token, index: effect.index });
    }
  }
}

function writeBlocks(log: Block[], { truncateFrom, blocks }: Extract<Effect, { type: 'persist' }>): void {
  if (truncateFrom !== null) log.splice(truncateFrom - 1);
  log.push(...blocks);
}
