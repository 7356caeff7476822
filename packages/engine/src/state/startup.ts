import type { Block, ClusterConfig, HardState, LogPosition, SnapshotMeta } from '@grove/raft';
import { JournaledStore, LOG_ORIGIN, LogStore } from '@grove/storage';
import type { KeyValueStore, OpenedLog } from '@grove/storage';
import { Tree } from '@grove/tree';
import type { TreeApi, TreeOptions } from '@grove/tree';
import type { EngineOptions, EnginePorts } from '../ports';
import { soleVoterError } from './sole-voter-error';
import type { Snapshots } from './snapshots';

/** The contents of a data directory, ready for starting Raft. */
export interface Recovered {
  readonly log: LogStore;
  readonly incarnation: string;
  /** Increases with every start on this data directory. */
  readonly epoch: number;
  /** Number of starts on this data directory, including this one. */
  readonly boots: number;
  readonly hardState: HardState;
  readonly logStart: LogPosition;
  readonly blocks: readonly Block[];
  readonly damaged: boolean;
  /** The highest index known to be committed, or 0 if unknown. */
  readonly committed: number;
  /** The configuration before the first block, or null if the replica has not joined a cluster. */
  readonly config: ClusterConfig | null;
  /** True if the replica may bootstrap a cluster. Relevant only if `config` is null. */
  readonly mayForm: boolean;
  readonly snapshot: { readonly meta: SnapshotMeta; readonly chunks: number } | null;
  readonly tree: TreeApi;
  /** The log position that `tree` reflects. */
  readonly position: LogPosition;
}

type Done = (error: Error | null, recovered: Recovered | null) => void;

/** Creates an incarnation ID from the current time and random bytes. */
export function newIncarnation(ports: EnginePorts): string {
  const random = [...ports.random.bytes(8)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  return `${Math.max(0, Math.floor(ports.clock.wallMs())).toString(36)}-${random}`;
}

const BOOTS_PER_MS = 1000;

/** Returns the format time in milliseconds times 1,000, plus the number of starts. The result is below 2^53 until the year 2255. */
export function epochOf(incarnation: string, boots: number): number {
  const formattedMs = Number.parseInt(incarnation.split('-')[0] ?? '0', 36);
  return (Number.isSafeInteger(formattedMs) ? formattedMs : 0) * BOOTS_PER_MS + boots;
}

/** Range of the per-incarnation offset that gives two data directories different epochs when they see the same state. */
const STEPS_OF_A_VOLUME = 2 ** 20;

/**
 * Returns the epoch for this process's forwarded entries. `last` is the newest epoch that the state has recorded for this replica ID.
 *
 * Normally this is `epochOf`, as in older versions, which keeps a downgrade possible. If a clock was wrong or a replaced data directory has
 * returned, the result is above `last` and differs between starts. If an earlier start still has entries in flight with a higher epoch, the
 * forwarder detects them and restarts above it.
 */
export function epochAbove({ incarnation, epoch, boots }: Pick<Recovered, 'incarnation' | 'epoch' | 'boots'>, last: number): number {
  if (epoch > last) return epoch;
  const random = Number.parseInt(incarnation.split('-')[1]?.slice(0, 8) ?? '', 16);
  const step = Number.isSafeInteger(random) ? random % STEPS_OF_A_VOLUME : 0;
  return last + step + boots;
}

/**
 * The tree's limits must be the same on all replicas, so they are the highest configurable values. The configured limits are enforced at
 * admission (`admission.ts`).
 */
const MAX_DATA_BYTES = 64 * 1024 * 1024;
const MAX_MULTI_PARTS = 1_000_000;

/** Maximum lag of the tail marker behind the log. After a kill, the marker does not cover the blocks written within this time. */
const WITNESS_LAG_MS = 20;

/**
 * How long journaled blocks are batched before they are written to the store. A store write costs about as much as the journal write, so it
 * is amortized.
 */
const JOURNAL_LAG_MS = 20;

export function treeOptions(options: EngineOptions): TreeOptions {
  const { historyMaxBytes, valueHistoryMaxBytes } = options;
  return { maxDataBytes: MAX_DATA_BYTES, maxMultiParts: MAX_MULTI_PARTS, historyMaxBytes, valueHistoryMaxBytes };
}

/** Opens a data directory for serving: verifies the log, loads the newest intact snapshot, and determines whether the replica may vote. */
export function recover(options: EngineOptions, ports: EnginePorts, snapshots: Snapshots, done: Done): void {
  openVolume(options, ports, snapshots, 'serve', done);
}

/**
 * Opens a data directory for offline recovery. Damage that would need repair from peers is an error, and the directory is never
 * reformatted.
 */
export function recoverAlone(options: EngineOptions, ports: EnginePorts, snapshots: Snapshots, done: Done): void {
  openVolume(options, ports, snapshots, 'alone', done);
}

function openVolume(options: EngineOptions, ports: EnginePorts, snapshots: Snapshots, use: 'serve' | 'alone', done: Done): void {
  const onFailure = (error: Error): void => {
    ports.host.fatal('failed to write the Raft log', error);
  };
  const later = (run: () => void): void => {
    ports.clock.setTimer(WITNESS_LAG_MS, run);
  };
  const { journal } = ports;
  if (journal === undefined) {
    openLog(ports.log, null);
  } else {
    const moveLater = (run: () => void): void => {
      ports.clock.setTimer(JOURNAL_LAG_MS, run);
    };
    const newGeneration = (): Uint8Array => ports.random.bytes(8);
    JournaledStore.open(ports.log, journal, { later: moveLater, newGeneration, onFailure }, (error, opened) => {
      if (error !== null || opened === null) done(error ?? new Error('failed to open the journal'), null);
      else openLog(opened.store, opened.lost);
    });
  }

  function openLog(store: KeyValueStore, lost: string | null): void {
    LogStore.open(
      store,
      ports.witness,
      { clusterName: options.clusterName, onFailure, later, lost, levelMax: options.featureLevel },
      onOpened,
    );
  }

  function onOpened(error: Error | null, opened: OpenedLog | null): void {
    if (error !== null || opened === null) {
      done(error ?? new Error('failed to open the log'), null);
      return;
    }
    switch (opened.kind) {
      case 'refused':
        done(new Error(`cannot use this data directory: ${opened.reason}`), null);
        return;
      case 'termLost':
        if (use === 'alone') {
          done(new Error(`cannot read the data directory: ${opened.reason}`), null);
          return;
        }
        if (isSoleVoter(opened.store)) {
          done(soleVoterError(`the log is lost (${opened.reason})`, 'backup'), null);
          return;
        }
        if (opened.resume !== undefined) {
          opened.resume(onOpened);
          return;
        }
        ports.host.log('warn', `the Raft term or vote was lost (${opened.reason}); rejoining as a new member`);
        format(opened.store, false);
        return;
      case 'empty':
        if (use === 'alone') {
          done(new Error('the data directory is empty: it never belonged to a cluster'), null);
          return;
        }
        format(opened.store, true);
        return;
      case 'formed':
        snapshots.open((snapshotError) => {
          if (snapshotError === null) recoverFormed(opened);
          else done(snapshotError, null);
        });
    }
  }

  /** Data directories of older releases do not record this, so fall back to the member count. */
  function isSoleVoter(log: LogStore, members = options.joinsOnly ? Infinity : options.initialMembers.length): boolean {
    return log.soleVoter ?? members <= 1;
  }

  /** Keeps the identity, term and vote. Configuration and state come from the cluster, as for a new member. */
  function rejoin({ store, incarnation, boots, hardState }: Extract<OpenedLog, { kind: 'formed' }>): void {
    ports.host.log('warn', 'the log is damaged (its store was lost or set aside); this replica will not vote until it is repaired from its peers', {
      term: hardState.term,
      votedFor: hardState.votedFor ?? 0,
    });
    snapshots.discardAll((error) => {
      if (error !== null) done(error, null);
      else done(null, { ...fresh(store, incarnation, boots, false), damaged: true });
    });
  }

  function format(log: LogStore, mayForm: boolean): void {
    const incarnation = newIncarnation(ports);
    log.format(incarnation, options.clusterName, (error) => {
      if (error !== null) {
        done(error, null);
        return;
      }
      // Existing snapshots belong to the previous incarnation.
      snapshots.discardAll((discardError) => {
        if (discardError !== null) done(discardError, null);
        else done(null, fresh(log, incarnation, 1, mayForm));
      });
    });
  }

  function fresh(log: LogStore, incarnation: string, boots: number, mayForm: boolean): Recovered {
    return {
      log,
      incarnation,
      epoch: epochOf(incarnation, boots),
      boots,
      hardState: log.hardState,
      logStart: LOG_ORIGIN,
      blocks: [],
      damaged: false,
      committed: 0,
      config: null,
      mayForm,
      snapshot: null,
      tree: new Tree(treeOptions(options)),
      position: LOG_ORIGIN,
    };
  }

  function recoverFormed(opened: Extract<OpenedLog, { kind: 'formed' }>): void {
    const log = opened.store;
    const config = opened.startConfig ?? opened.initialConfig;
    if (config === null && (log.logEnd.index > 0 || opened.damage !== null)) {
      // The replica was a member but has lost its configuration. It must not start as if it were new: it would vote with an empty log after
      // having acknowledged entries.
      if (use === 'alone' || isSoleVoter(log)) {
        const cause = 'the cluster configuration in this data directory is lost';
        done(
          use === 'alone' ? new Error(`${cause}, and there is no other replica to restore it from`) : soleVoterError(cause, 'backup'),
          null,
        );
        return;
      }
      if (log.logEnd.index === 0 && opened.hardState.term > 0) {
        rejoin(opened);
        return;
      }
      ports.host.log('warn', 'the cluster configuration was lost; rejoining as a new member');
      format(log, false);
      return;
    }
    if (config === null) {
      if (use === 'alone') {
        done(new Error('the data directory is empty: it never belonged to a cluster'), null);
        return;
      }
      done(null, fresh(log, opened.incarnation, opened.boots, !opened.replaced));
      return;
    }
    if (opened.damage !== null && use === 'serve' && log.soleVoter === true) {
      done(soleVoterError(`the log is damaged (${opened.damage})`, 'directory'), null);
      return;
    }
    if (opened.damage !== null && use === 'serve')
      ports.host.log('warn', `the log is damaged (${opened.damage}); this replica will not vote until it is repaired from its peers`);
    snapshots.loadNewest(treeOptions(options), (error, loaded) => {
      if (error !== null) {
        done(error, null);
        return;
      }
      const base = {
        log,
        incarnation: opened.incarnation,
        epoch: epochOf(opened.incarnation, opened.boots),
        boots: opened.boots,
        hardState: opened.hardState,
        mayForm: false,
      };
      if (loaded === null || loaded.meta.index < opened.logStart.index) {
        if (opened.logStart.index === 0) {
          const tree = new Tree(treeOptions(options));
          done(null, {
            ...base,
            logStart: LOG_ORIGIN,
            blocks: opened.blocks,
            damaged: opened.damaged,
            committed: opened.committed,
            config,
            snapshot: null,
            tree,
            position: LOG_ORIGIN,
          });
          return;
        }
        rebuildFromNothing();
        return;
      }
      const position: LogPosition = { index: loaded.meta.index, term: loaded.meta.term, chain: loaded.meta.chain };
      const snapshot = { meta: loaded.meta, chunks: loaded.chunks };
      if (position.index <= log.logEnd.index) {
        const end = log.blockEndAtOrBefore(position.index);
        if (end.index === position.index && end.chain === position.chain) {
          const startConfig = opened.logStart.index === 0 ? (opened.initialConfig ?? config) : loaded.meta.config;
          done(null, {
            ...base,
            logStart: opened.logStart,
            blocks: opened.blocks,
            damaged: opened.damaged,
            committed: opened.committed,
            config: startConfig,
            snapshot,
            tree: loaded.tree,
            position,
          });
          return;
        }
      }
      // The snapshot is ahead of the log (a crash interrupted its installation) or conflicts with the log's tail. The snapshot is
      // committed, so restart the log at its index.
      log.resetTo(position, loaded.meta.config, (resetError) => {
        if (resetError !== null) done(resetError, null);
        else
          done(null, {
            ...base,
            logStart: position,
            blocks: [],
            damaged: opened.damaged,
            committed: 0,
            config: loaded.meta.config,
            snapshot,
            tree: loaded.tree,
            position,
          });
      });

      /** No snapshot reaches the start of the log, so the state must come from the peers. */
      function rebuildFromNothing(): void {
        const reason = `the log begins after index ${opened.kind === 'formed' ? opened.logStart.index : 0}, but no intact snapshot reaches that index`;
        if (use === 'alone' || isSoleVoter(log, config?.members.length ?? 0)) {
          done(
            use === 'alone' ? new Error(`${reason}, and there is no other replica to restore it from`) : soleVoterError(reason, 'backup'),
            null,
          );
          return;
        }
        ports.host.log('error', `${reason}; rebuilding from peers, and not voting until that is complete`);
        log.markDamaged(reason, (markError) => {
          if (markError !== null) {
            done(markError, null);
            return;
          }
          log.resetTo(LOG_ORIGIN, config ?? { members: [] }, (resetError) => {
            const tree = new Tree(treeOptions(options));
            if (resetError !== null) done(resetError, null);
            else
              done(null, {
                ...base,
                logStart: LOG_ORIGIN,
                blocks: [],
                damaged: true,
                committed: 0,
                config,
                snapshot: null,
                tree,
                position: LOG_ORIGIN,
              });
          });
        });
      }
    });
  }
}
