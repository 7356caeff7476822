import { votersOf, type ClusterConfig, type LogPosition, type Member } from '@grove/raft';
import { LogStore } from '@grove/storage';
import { CREATIONS_MAX, Feature, LOST_NUMBERS, SnapshotLoader, skipForAge, type Tree } from '@grove/tree';
import { clusterIdText, encodeUtf8, type Lineage } from '@grove/wire';
import { type RevokedCertificate } from '@grove/access-policy';
import { ApplyLoop, configText, entryCountOf } from '../log/apply-loop';
import { newClusterId } from '../log/cluster-id';
import { noopEvents } from '../log/log-replay';
import type { EngineOptions } from '../options';
import type { EnginePorts } from '../ports';
import { Snapshots } from '../snapshots/snapshots';
import { treeOptions } from '../snapshots/tree-options';
import { newIncarnation, recoverOffline } from './startup';

/** The state that a recovered cluster starts from, read from a data directory or a backup. */
export interface RescuedState {
  readonly tree: Tree;
  readonly lineage: Lineage;
  /** The term of the last entry. */
  readonly term: number;
  /** If true, the recovered cluster gets a new cluster ID, so that the original cluster's clients refuse it. Default: the ID is kept. */
  readonly needsNewClusterId?: boolean;
  /** The newest write that the old cluster is known to have made, if the state is from an earlier moment. */
  readonly newest?: { readonly zxid: number; readonly timeMs: number };
  /** The highest sequence floor that an earlier recovery of the cluster is known to have set. */
  readonly sequenceFloor?: number;
  /** The other states that the recovery could read. Those of other clusters are ignored. */
  readonly otherStates?: readonly StateMarks[];
  /** If true, no sequence numbers are skipped, so sequential names that the old cluster issued can repeat. Default: false. */
  readonly keepsSequences?: boolean;
  /** True if the state is the result of a recovery, and its cluster cannot have issued a sequential name since. Default: false. */
  readonly isUnusedRecovery?: boolean;
}

/** What a recovery from an earlier state must not undo: the sequence numbers that a state has issued, and its revocations. */
export interface StateMarks {
  readonly clusterId: string;
  /** Identifies the recovery that began the state's timeline. */
  readonly lineageId: string;
  /** The time of the state's last write. */
  readonly timeMs: number;
  readonly isUnusedRecovery: boolean;
  readonly floor: number;
  /** The counters above the floor, by the parent's path. */
  readonly counters: ReadonlyMap<string, number>;
  readonly revoked: readonly RevokedCertificate[];
}

/** Everything that offline recovery reads from a data directory. */
export interface RescuedDataDir extends RescuedState {
  /** The ID of the replica that owns the directory, or 0 if unknown. */
  readonly replica: number;
  /** The last known membership. */
  readonly config: ClusterConfig;
  /** The highest index known to be committed. Later writes may never have been acknowledged. */
  readonly committed: number;
  /** Describes the damage to the log, or null if it is intact. */
  readonly damage: string | null;
}

/**
 * A recovered cluster derives its first zxid from the wall clock, so that zxids, session IDs, cursors and fencing tokens never repeat. The
 * first zxid grows by about a million per second. No cluster sustains that many writes, so no earlier cluster can have reached that zxid.
 * This scheme works until the year 2290.
 *
 * If the recovered data is newer than the current time, either this clock or the old cluster's clock was wrong. The first zxid is then
 * chosen far above the newest zxid in the data, and still varies with the current time.
 *
 * A cluster that replaced ZooKeeper continues ZooKeeper's zxids, which may be ahead of the clock. Its clock therefore counts from
 * `importedZxid`, the zxid at which the import ended.
 */
const ZXIDS_PER_MS = 2 ** 10;
const ZXID_GAP = 2 ** 40;
/** The time from which zxids are counted: 2020-01-01T00:00:00Z. */
const CLOCK_START_MS = 1_577_836_800_000;

export function firstZxid(newestKnown: number, newestMs: number, wallMs: number, importedZxid = 0): number {
  const byClock = importedZxid + Math.floor(wallMs - CLOCK_START_MS) * ZXIDS_PER_MS;
  if (byClock > newestKnown) return byClock;
  return newestKnown + ZXID_GAP + Math.max(0, Math.floor(wallMs - newestMs)) * ZXIDS_PER_MS;
}

export function stateMarksOf({ tree, lineage, isUnusedRecovery = false }: Omit<RescuedState, 'term'>): StateMarks {
  const { clusterId, lastTimeMs: timeMs, sequenceFloor: floor } = tree;
  return { clusterId, lineageId: lineage.id, timeMs, isUnusedRecovery, floor, counters: tree.sequenceCounters(), revoked: revokedIn(tree) };
}

function revokedIn({ callers }: Tree): readonly RevokedCertificate[] {
  return callers.policy?.document.revoked ?? [];
}

/** Returns the certificates that another state of the cluster has revoked, but the recovered state has not. */
function missingRevocations({ tree, otherStates = [] }: RescuedState): RevokedCertificate[] {
  const known = otherStates.flatMap(({ clusterId, revoked }) => (clusterId === tree.clusterId ? revoked : []));
  const byKey = new Map(known.map((each) => [each.key, each]));
  for (const { key } of revokedIn(tree)) byKey.delete(key);
  return [...byKey.values()];
}

/** Returns true if a parent's children have changed within the in-memory history, which a recovery clears. */
function mayHaveIssuedNames(tree: Tree): boolean {
  return [...tree.sequenceCounters().keys()].some((path) => (tree.lookup(path)?.pzxid ?? 0) >= tree.history.firstZxid);
}

/** Every parent skips the largest known lead of a counter up to this limit. A larger lead would use up the numbers of all parents. */
const SHARED_LEAD_MAX = 200_000_000;

/**
 * Returns how many sequence numbers a recovery skips, so that it passes the known counters of the cluster. `outliers` has the counters
 * that are too far ahead for that, and from which their parents skip instead.
 */
function sequenceSkip(rescued: RescuedState, wallMs: number): { skip: number; outliers: Map<string, number> } {
  const { tree, newest, sequenceFloor = 0, otherStates = [] } = rescued;
  const outliers = new Map<string, number>();
  if (rescued.keepsSequences === true) return { skip: 0, outliers };
  const own = stateMarksOf(rescued);
  const states = [own, ...otherStates.filter(({ clusterId }) => clusterId === own.clusterId)];
  const hasFloor = tree.featureLevel >= Feature.sequenceFloor;
  const knownFloor = Math.max(...states.map(({ floor }) => floor));
  const floorLead = Math.max(knownFloor, sequenceFloor) - own.floor;
  const isOutlier = (path: string, counter: number): boolean =>
    counter - (own.counters.get(path) ?? own.floor) > floorLead + SHARED_LEAD_MAX;
  const leadOf = ({ floor, counters }: StateMarks): number => {
    let lead = hasFloor ? floor - own.floor : -Infinity;
    for (const [path, counter] of counters)
      if (!isOutlier(path, counter)) lead = Math.max(lead, counter - (own.counters.get(path) ?? own.floor));
    return lead;
  };
  const unusedLineages = new Set(states.filter((state) => state.isUnusedRecovery).map(({ lineageId }) => lineageId));
  const isUnused = ({ lineageId }: StateMarks): boolean => unusedLineages.has(lineageId);
  const latest = states.reduce((one, other) => (other.timeMs > one.timeMs ? other : one));
  const ageSkip = (timeMs: number): number => (timeMs === 0 ? 0 : skipForAge(wallMs - timeMs));
  // A retry starts where the recovery that it replaces did, unless that one was told to keep the sequences.
  const isRetry = isUnused(latest) && sequenceFloor <= knownFloor && (isUnused(own) || leadOf(latest) >= LOST_NUMBERS);
  let skip = Math.max(0, ...states.map((state) => leadOf(state) + (isUnused(state) ? 0 : LOST_NUMBERS)));
  if (!isRetry) {
    // Without floors, only the age of the state itself orders two recoveries.
    const sourceMs = hasFloor && newest !== undefined ? newest.timeMs : own.timeMs;
    const lead = Math.max(floorLead, ...states.map(leadOf));
    // The lead of an earlier recovery already includes the skip for the time before it.
    skip = LOST_NUMBERS + Math.max(ageSkip(sourceMs), lead + ageSkip(Math.max(sourceMs, latest.timeMs)));
  }
  for (const state of states) {
    for (const [path, counter] of state.counters) {
      const start = isRetry ? counter - skip + (isUnused(state) ? 0 : LOST_NUMBERS) : counter;
      if (isOutlier(path, counter)) outliers.set(path, Math.max(start, outliers.get(path) ?? 0));
    }
  }
  return { skip, outliers };
}

/** Names the parents of a recovered tree whose sequential names can repeat. That is no reason to refuse a recovery. */
function sequenceWarnings(tree: Tree, outliers: ReadonlyMap<string, number>, skip: number): string[] {
  const exhausted = [...tree.sequenceCounters()].filter(([, counter]) => counter > CREATIONS_MAX).map(([path]) => path);
  const subjects = tree.sequenceFloor > CREATIONS_MAX ? ['every parent'] : exhausted;
  return [
    ...subjects.map(
      (subject) => `warning: the sequence counter of ${subject} is near its maximum, so sequential names can repeat and wrap around`,
    ),
    ...[...outliers]
      .filter(([path]) => tree.lookup(path) === null)
      .map(
        ([path, counter]) =>
          `warning: ${path} is not in the recovered state, but it had a high sequence counter; if you create it again, raise the counter to ${counter + skip} with AdvanceSequence`,
      ),
  ];
}

/** Returns a loader for the chunks of a saved snapshot. The loader's `finish` method verifies the state checksum. */
export function savedStateLoader(options: EngineOptions): SnapshotLoader {
  return new SnapshotLoader(treeOptions(options));
}

/**
 * Reads a data directory and applies its entire log, including the uncommitted tail. `progress` receives the applied and total entry
 * counts.
 */
export function readDataDir(
  options: EngineOptions,
  ports: EnginePorts,
  progress: (applied: number, all: number) => void,
  done: (error: Error | null, rescued: RescuedDataDir | null) => void,
): void {
  const snapshots = new Snapshots(ports.snapshots, options.snapshotsKept, ports.clock, ports.host);
  recoverOffline(options, ports, snapshots, (error, recovered) => {
    const first = recovered?.config ?? null;
    if (error !== null || recovered === null || first === null) {
      done(error ?? new Error('the data directory has no cluster configuration'), null);
      return;
    }
    const { tree, blocks, position, log, committed } = recovered;
    let config = recovered.snapshot?.meta.config ?? first;
    const end = blocks[blocks.length - 1]?.lastIndex ?? position.index;
    const { lineage, damage } = log;
    const { term } = log.logEnd;
    const finish = (): void => {
      log.close((closeError) => {
        const replica = config.members.find(({ incarnation }) => incarnation === recovered.incarnation)?.id ?? 0;
        // Only a sole voter's intact log proves that no other replica has accepted writes.
        const hasAllWrites = damage === null && votersOf(config).join() === String(replica);
        const isUnusedRecovery = lineage.id !== '' && hasAllWrites && !mayHaveIssuedNames(tree);
        if (closeError === null)
          done(null, { replica, tree, config, committed: Math.max(committed, position.index), lineage, term, damage, isUnusedRecovery });
        else done(closeError, null);
      });
    };
    const all = blocks.reduce((sum, block) => sum + (block.firstIndex > position.index ? entryCountOf(block) : 0), 0);
    let appliedEntries = 0;
    const apply = new ApplyLoop(tree, position, blocks, ports.clock, {
      ...noopEvents,
      onEntry: () => {
        tree.takeSessionChanges();
      },
      onConfigApplied: (applied) => {
        config = applied;
      },
      onProgress: (index, entries) => {
        appliedEntries += entries;
        progress(appliedEntries, all);
        if (index >= end) finish();
      },
    });
    if (position.index >= end) finish();
    else apply.commitTo(end);
  });
}

/**
 * Initializes an empty data directory as the only voter of a new cluster with the given state. The other initial members are admitted when
 * they start with empty data directories.
 */
export function beginRecoveredCluster(
  options: EngineOptions,
  ports: EnginePorts,
  rescued: RescuedState,
  done: (error: Error | null, zxid: number, skippedSequences: number) => void,
): void {
  const { tree, lineage, term, needsNewClusterId = false, newest } = rescued;
  const incarnation = newIncarnation(ports);
  const { skip, outliers } = sequenceSkip(rescued, ports.clock.wallMs());
  const revoked = missingRevocations(rescued);
  const own = { id: newIncarnation(ports), earlierIds: [...new Set([...lineage.earlierIds, lineage.id])] };
  const config: ClusterConfig = {
    members: options.initialMembers.map((member): Member =>
      member.id === options.replica ? { ...member, incarnation, voter: true } : { ...member, incarnation: '', voter: false },
    ),
  };
  const importedZxid = tree.imports.phase === 'importing' ? tree.appliedZxid : tree.imports.finishedZxid;
  const last = newest !== undefined && newest.zxid > tree.appliedZxid ? newest : { zxid: tree.appliedZxid, timeMs: tree.lastTimeMs };
  const index = firstZxid(last.zxid, last.timeMs, ports.clock.wallMs(), importedZxid);
  const clusterId = needsNewClusterId || tree.clusterId === '' ? clusterIdText(newClusterId(ports.random)) : tree.clusterId;
  // Old data is raised first, so that the recovery can set the sequence floor.
  if (tree.featureLevel < options.featureLevelMin) tree.applyLevel(index - 2, options.featureLevelMin, clusterId);
  tree.beginNewCluster(index - 1, clusterId, skip, outliers, revoked);
  for (const { key, subject } of revoked)
    if (!revokedIn(tree).some((each) => each.key === key))
      ports.host.log(
        'warn',
        `warning: the revoked certificate of ${subject} is valid again, because the recovered state cannot store revocations; run \`grove tls revoke\` again`,
      );
  for (const warning of sequenceWarnings(tree, outliers, skip)) ports.host.log('warn', warning);
  // The first state has the time of the recovery. With the time of its last write, it would stand for the whole abandoned period.
  tree.applyConfig(index, Math.floor(ports.clock.wallMs()) - tree.clockOffsetMs, encodeUtf8(configText(config)));
  const chain = ports.random.bytes(4).reduce((sum, byte) => sum * 256 + byte, 0);
  const position: LogPosition = { index, term: term + 1, chain };

  const snapshots = new Snapshots(ports.snapshots, options.snapshotsKept, ports.clock, ports.host);
  const fail = (error: Error): void => {
    done(error, 0, 0);
  };
  /** The steps that initialize the data directory. They run one after another. */
  const steps: ((next: (error: Error | null) => void) => void)[] = [];
  const run = (): void => {
    const step = steps.shift();
    if (step === undefined) done(null, index, skip);
    else
      step((error) => {
        if (error === null) run();
        else fail(error);
      });
  };
  LogStore.open(ports.log, ports.tailMarker, { clusterName: options.clusterName, levelMax: options.featureLevel }, (error, opened) => {
    if (error !== null || opened === null) {
      fail(error ?? new Error('failed to open the log'));
      return;
    }
    if (opened.kind !== 'empty') {
      fail(new Error('the data directory is not empty'));
      return;
    }
    const log = opened.store;
    steps.push(
      (next) => {
        log.format(incarnation, options.clusterName, next);
      },
      (next) => {
        snapshots.open(next);
      },
      (next) => {
        snapshots.take(tree, position, config, (takeError, stored) => {
          next(takeError ?? (stored === null ? new Error('failed to write the initial snapshot of the recovered state') : null));
        });
      },
      (next) => {
        log.persist({ term: position.term, votedFor: null }, null, [], next);
      },
      (next) => {
        log.saveInitialConfig(config, own, null, next);
      },
      (next) => {
        log.resetTo(position, config, next);
      },
      (next) => {
        log.close(next);
      },
      (next) => {
        ports.snapshots.close(next);
      },
      (next) => {
        ports.tailMarker.close(next);
      },
    );
    run();
  });
}
