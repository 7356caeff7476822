import type { Block, ClusterConfig, HardState, LogPosition, SnapshotMeta } from '@grove/raft';
import { JournaledStore, LOG_ORIGIN, LogStore, type KeyValueStore, type OpenedLog } from '@grove/storage';
import { Tree } from '@grove/tree';
import type { EngineOptions } from '../options';
import type { EnginePorts } from '../ports';
import type { LoadedSnapshot, Snapshots } from '../snapshots/snapshots';
import { treeOptions } from '../snapshots/tree-options';

const REMEDIES = {
  backup:
    "To restore a backup, run `grove-replica recover --from BACKUP_FILE` with this replica's usual options (--replica, --members, --data-dir).",
  directory:
    "To continue with the intact part of the data, run `grove-replica recover` with this replica's usual options (--replica, --members, --data-dir). To restore a backup, add --from BACKUP_FILE.",
} as const;

/**
 * Returns the error that stops the only voter of a cluster if its data is damaged. The damage is fatal because no other replica can become
 * leader and repair the data.
 */
function soleVoterError(cause: string, recoverFrom: keyof typeof REMEDIES): Error {
  return new Error(
    `${cause}, and there is no other replica to restore it from: this replica is the only voter. ${REMEDIES[recoverFrom]} ` +
      "You can also pass an observer's data directory to --from. Corrupted stores are kept in the data directory as log.corrupt-N or snapshots.corrupt-N. " +
      'If the cluster does have other voters, start this replica with an empty data directory instead.',
  );
}

/** The contents of a data directory, ready for starting Raft. */
export interface Recovered {
  readonly log: LogStore;
  readonly incarnation: string;
  /** The default epoch for the entries that this process forwards. It increases with every start on this data directory. */
  readonly epoch: number;
  /** Number of starts on this data directory, including this one. */
  readonly bootCounter: number;
  readonly hardState: HardState;
  readonly logStart: LogPosition;
  readonly blocks: readonly Block[];
  readonly damaged: boolean;
  /** The highest index known to be committed, or 0 if unknown. */
  readonly committed: number;
  /** The cluster configuration at the start of the log, or null if the replica has not joined a cluster. */
  readonly config: ClusterConfig | null;
  /** True if the replica may bootstrap a cluster. Relevant only if `config` is null. */
  readonly mayBootstrap: boolean;
  readonly snapshot: { readonly meta: SnapshotMeta; readonly chunks: number } | null;
  readonly tree: Tree;
  /** The log position that `tree` reflects. */
  readonly position: LogPosition;
}

type Done = (error: Error | null, recovered: Recovered | null) => void;

/** Creates an incarnation ID, which identifies a data directory, from the current time and random bytes. */
export function newIncarnation(ports: EnginePorts): string {
  return `${Math.max(0, Math.floor(ports.clock.wallMs())).toString(36)}-${ports.random.bytes(8).toHex()}`;
}

const STARTS_PER_MS = 1000;

/**
 * Returns the time when the data directory was initialized (in milliseconds) times 1,000, plus the number of starts. The result is below
 * 2^53 until the year 2255.
 */
export function epochOf(incarnation: string, bootCounter: number): number {
  const formattedMs = Number.parseInt(incarnation.split('-')[0] ?? '0', 36);
  return (Number.isSafeInteger(formattedMs) ? formattedMs : 0) * STARTS_PER_MS + bootCounter;
}

/**
 * Range of the offset that is added to an epoch. The offset depends on the data directory's ID, so two data directories that see the same
 * state choose different epochs.
 */
const EPOCH_OFFSET_RANGE = 2 ** 20;

/**
 * Returns the epoch for this process's forwarded entries. `last` is the newest epoch that the state has recorded for this replica ID.
 *
 * Normally the result is the value of `epochOf`. That value may not
 * exceed `last` if a clock was wrong or a replaced data directory is in use again. The result is then a value above `last` that differs
 * between starts. If an earlier process still has entries in flight with a higher epoch, the forwarder detects those entries and restarts
 * with an epoch above theirs.
 */
export function epochAbove(
  { incarnation, epoch, bootCounter }: Pick<Recovered, 'incarnation' | 'epoch' | 'bootCounter'>,
  last: number,
): number {
  if (epoch > last) return epoch;
  const random = Number.parseInt(incarnation.split('-')[1]?.slice(0, 8) ?? '', 16);
  const step = Number.isSafeInteger(random) ? random % EPOCH_OFFSET_RANGE : 0;
  return last + step + bootCounter;
}

/**
 * Maximum time by which the tail marker (a separate record of where the log ends) may lag behind the log. If the process is killed, the
 * marker may not cover blocks written within this time.
 */
const TAIL_MARKER_LAG_MS = 20;

/**
 * How long log blocks that are already durable in the journal file are batched before they are written to the key-value store. A store
 * write costs about as much as a journal write, so batching amortizes that cost.
 */
const JOURNAL_LAG_MS = 200;

/** Opens a data directory for serving: verifies the log, loads the newest intact snapshot, and determines whether the replica may vote. */
export function recover(options: EngineOptions, ports: EnginePorts, snapshots: Snapshots, done: Done): void {
  new DataDirOpener(options, ports, snapshots, 'serve', done).open();
}

/**
 * Opens a data directory for offline recovery. Damage that would need repair from peers is an error, and the directory is never
 * reformatted.
 */
export function recoverOffline(options: EngineOptions, ports: EnginePorts, snapshots: Snapshots, done: Done): void {
  new DataDirOpener(options, ports, snapshots, 'offline', done).open();
}

const EMPTY_DATA_DIR = 'the data directory is empty: it never belonged to a cluster';

type FormattedLog = Extract<OpenedLog, { kind: 'formed' }>;

/** One attempt to open a data directory. Every path ends by calling `done` exactly once. */
class DataDirOpener {
  constructor(
    private readonly options: EngineOptions,
    private readonly ports: EnginePorts,
    private readonly snapshots: Snapshots,
    private readonly mode: 'serve' | 'offline',
    private readonly done: Done,
  ) {}

  open(): void {
    const { clock, journal, log, random } = this.ports;
    if (journal === undefined) {
      this.openLog(log, null);
      return;
    }
    const later = (run: () => void): void => {
      clock.setTimer(JOURNAL_LAG_MS, run);
    };
    const newGeneration = (): Uint8Array => random.bytes(8);
    JournaledStore.open(log, journal, { later, newGeneration, onFailure: this.onFailure }, (error, opened) => {
      if (error !== null || opened === null) this.fail(error ?? new Error('failed to open the journal'));
      else this.openLog(opened.store, opened.lost);
    });
  }

  private readonly onFailure = (error: Error): void => {
    this.ports.host.fatal('failed to write the Raft log', error);
  };

  private openLog(store: KeyValueStore, lost: string | null): void {
    const { options, ports, onFailure } = this;
    const later = (run: () => void): void => {
      ports.clock.setTimer(TAIL_MARKER_LAG_MS, run);
    };
    const settings = { clusterName: options.clusterName, onFailure, later, lost, levelMax: options.featureLevel };
    LogStore.open(store, ports.tailMarker, settings, this.onLogOpened);
  }

  private readonly onLogOpened = (error: Error | null, opened: OpenedLog | null): void => {
    if (error !== null || opened === null) {
      this.fail(error ?? new Error('failed to open the log'));
      return;
    }
    switch (opened.kind) {
      case 'refused':
        this.fail(new Error(`cannot use this data directory: ${opened.reason}`));
        return;
      case 'termLost':
        this.onTermLost(opened);
        return;
      case 'empty':
        if (this.mode === 'offline') this.fail(new Error(EMPTY_DATA_DIR));
        else this.format(opened.store, true);
        return;
      case 'formed':
        this.snapshots.open((snapshotError) => {
          if (snapshotError === null) this.onFormatted(opened);
          else this.fail(snapshotError);
        });
    }
  };

  private onTermLost(opened: Extract<OpenedLog, { kind: 'termLost' }>): void {
    if (this.mode === 'offline') {
      this.fail(new Error(`cannot read the data directory: ${opened.reason}`));
    } else if (this.isSoleVoter(opened.store)) {
      this.fail(soleVoterError(`the log is lost (${opened.reason})`, 'backup'));
    } else if (opened.resume !== undefined) {
      opened.resume(this.onLogOpened);
    } else {
      this.ports.host.log('warn', `the Raft term or vote was lost (${opened.reason}); rejoining as a new member`);
      this.format(opened.store, false);
    }
  }

  private onFormatted(opened: FormattedLog): void {
    const log = opened.store;
    const config = opened.startConfig ?? opened.initialConfig;
    if (config !== null) this.loadState(opened, config);
    else if (log.logEnd.index > 0 || opened.damage !== null) this.onConfigLost(opened);
    else if (this.mode === 'offline') this.fail(new Error(EMPTY_DATA_DIR));
    else this.startEmpty(this.emptyState(log, opened.incarnation, opened.bootCounter, !opened.replaced));
  }

  /**
   * Handles a replica that was a member but has lost its configuration. Such a replica must not start as if it were new, because it would
   * then vote with an empty log after having acknowledged entries.
   */
  private onConfigLost(opened: FormattedLog): void {
    const log = opened.store;
    if (this.mode === 'offline' || this.isSoleVoter(log)) {
      this.failWithoutPeers('the cluster configuration in this data directory is lost');
    } else if (log.logEnd.index === 0 && opened.hardState.term > 0) {
      this.rejoin(opened);
    } else {
      this.ports.host.log('warn', 'the cluster configuration was lost; rejoining as a new member');
      this.format(log, false);
    }
  }

  private loadState(opened: FormattedLog, config: ClusterConfig): void {
    if (opened.damage !== null && this.mode === 'serve') {
      if (opened.store.soleVoter === true) {
        this.fail(soleVoterError(`the log is damaged (${opened.damage})`, 'directory'));
        return;
      }
      this.ports.host.log('warn', `the log is damaged (${opened.damage}); this replica will not vote until it is repaired from its peers`);
    }
    if (this.mode === 'offline') this.loadSnapshot(opened, config);
    else this.snapshots.discardOutvoted((error) => (error === null ? this.loadSnapshot(opened, config) : this.fail(error)));
  }

  private loadSnapshot(opened: FormattedLog, config: ClusterConfig): void {
    this.snapshots.loadNewest(treeOptions(this.options), (error, loaded) => {
      if (error !== null) this.fail(error);
      else if (loaded !== null && loaded.meta.index >= opened.logStart.index) this.startFromSnapshot(opened, config, loaded);
      else if (opened.logStart.index === 0) this.done(null, { ...logState(opened), ...this.noSnapshot(), config });
      else this.rebuildFromPeers(opened, config);
    });
  }

  private startFromSnapshot(opened: FormattedLog, config: ClusterConfig, { meta, chunks, tree }: LoadedSnapshot): void {
    const log = opened.store;
    const position: LogPosition = { index: meta.index, term: meta.term, chain: meta.chain };
    const state = { ...logState(opened), snapshot: { meta, chunks }, tree, position };
    const end = position.index <= log.logEnd.index ? log.blockEndAtOrBefore(position.index) : null;
    if (end?.index === position.index && end.chain === position.chain) {
      const startConfig = opened.logStart.index === 0 ? (opened.initialConfig ?? config) : meta.config;
      this.done(null, { ...state, logStart: opened.logStart, config: startConfig });
      return;
    }
    // The snapshot is ahead of the log because a crash interrupted the snapshot's installation, or the snapshot conflicts with the log's
    // tail. The snapshot contains only committed state, so restart the log at the snapshot's index.
    log.resetTo(position, meta.config, (error) => {
      if (error !== null) this.fail(error);
      else this.done(null, { ...state, logStart: position, blocks: [], committed: 0, config: meta.config });
    });
  }

  /**
   * Fetches the state from the peers. Used if there is a gap between the newest intact snapshot and the start of the log, which makes it
   * impossible to rebuild the state locally.
   */
  private rebuildFromPeers(opened: FormattedLog, config: ClusterConfig): void {
    const log = opened.store;
    const reason = `the log begins after index ${opened.logStart.index}, but no intact snapshot reaches that index`;
    if (this.mode === 'offline' || this.isSoleVoter(log, config.members.length)) {
      this.failWithoutPeers(reason);
      return;
    }
    this.ports.host.log('error', `${reason}; this replica will rebuild its state from its peers and will not vote until that is complete`);
    const state = logState(opened);
    log.markDamaged(reason, (markError) => {
      if (markError !== null) {
        this.fail(markError);
        return;
      }
      log.resetTo(LOG_ORIGIN, config, (error) => {
        if (error !== null) this.fail(error);
        else this.done(null, { ...state, ...this.noSnapshot(), blocks: [], damaged: true, committed: 0, config });
      });
    });
  }

  /** Rejoins the cluster with the same identity, term and vote. The configuration and state come from the cluster, as for a new member. */
  private rejoin({ store, incarnation, bootCounter, hardState }: FormattedLog): void {
    const message =
      'the log is damaged (its store was lost or moved away as corrupted); this replica will not vote until it is repaired from its peers';
    this.ports.host.log('warn', message, { term: hardState.term, votedFor: hardState.votedFor ?? 0 });
    this.startEmpty({ ...this.emptyState(store, incarnation, bootCounter, false), damaged: true });
  }

  private format(log: LogStore, mayBootstrap: boolean): void {
    const incarnation = newIncarnation(this.ports);
    log.format(incarnation, this.options.clusterName, (error) => {
      if (error !== null) this.fail(error);
      else this.startEmpty(this.emptyState(log, incarnation, 1, mayBootstrap));
    });
  }

  /** Deletes all snapshots, which date from before the log was reinitialized. Every such start does so, because a crash can interrupt it. */
  private startEmpty(state: Recovered): void {
    this.snapshots.discardAll((error) => (error === null ? this.done(null, state) : this.fail(error)));
  }

  private emptyState(log: LogStore, incarnation: string, bootCounter: number, mayBootstrap: boolean): Recovered {
    return {
      log,
      incarnation,
      epoch: epochOf(incarnation, bootCounter),
      bootCounter,
      hardState: log.hardState,
      blocks: [],
      damaged: false,
      committed: 0,
      config: null,
      mayBootstrap,
      ...this.noSnapshot(),
    };
  }

  /** Returns an empty tree at the origin of the log. */
  private noSnapshot(): Pick<Recovered, 'logStart' | 'snapshot' | 'tree' | 'position'> {
    return { logStart: LOG_ORIGIN, snapshot: null, tree: new Tree(treeOptions(this.options)), position: LOG_ORIGIN };
  }

  /**
   * Returns true if this replica is the only voter. Older releases did not record this in the data directory, so the number of members is
   * used as a fallback.
   */
  private isSoleVoter(log: LogStore, members = this.options.joinsOnly ? Infinity : this.options.initialMembers.length): boolean {
    return log.soleVoter ?? members <= 1;
  }

  /** Fails the startup because the data directory has damage that only a peer could repair. */
  private failWithoutPeers(cause: string): void {
    if (this.mode === 'offline') this.fail(new Error(`${cause}, and there is no other replica to restore it from`));
    else this.fail(soleVoterError(cause, 'backup'));
  }

  private fail(error: Error): void {
    this.done(error, null);
  }
}

/** Returns the fields of `Recovered` that come from a member's log store. */
function logState(opened: FormattedLog): Omit<Recovered, 'logStart' | 'config' | 'snapshot' | 'tree' | 'position'> {
  const { store, incarnation, bootCounter, hardState, blocks, damaged, committed } = opened;
  return {
    log: store,
    incarnation,
    epoch: epochOf(incarnation, bootCounter),
    bootCounter,
    hardState,
    blocks,
    damaged,
    committed,
    mayBootstrap: false,
  };
}
