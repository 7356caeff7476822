import { existsSync, readdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { whyEmpty, openBackup, whyOutdated } from '@grove/backup';
import { hasTimeline } from '@grove/backup/continuous/reading/timeline-directory';
import { locationText } from '@grove/backup/continuous/storage/location';
import {
  beginRecoveredCluster,
  readDataDir,
  savedStateLoader,
  stateMarksOf,
  type EnginePorts,
  type PeerTransport,
  type RescuedDataDir,
  type RescuedState,
  type StateMarks,
} from '@grove/engine';
import { votersOf } from '@grove/raft';
import { lineageOf } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import { openStores, type OpenOptions } from '../disk/stores';
import { SystemClock } from '../process/clock';
import { SystemRandom } from '../process/random';
import type { RecoveryArguments } from './arguments';
import { readContinuousBackup, unreadableStateWarning } from './continuous-source';
import { StagingDirectory, listStates, listStores } from './staging-directory';
import { recoveryHost } from './recovery-host';
import { describeRunningMembers } from './running-members';

export interface RecoveryOutput {
  /** Prints a line of the result. */
  out(line: string): void;
  /** Prints a warning or a progress message. */
  progress(line: string): void;
}

interface Source extends RescuedState {
  /** The ID of the replica that the recovered data came from, or 0 if the data does not belong to a replica. */
  readonly replica: number;
  readonly summary: readonly string[];
}

const offlineTransport: PeerTransport = {
  setPeers: () => undefined,
  send: () => undefined,
  redial: () => undefined,
  identify: (_peer, done) => done(null),
  leave: () => undefined,
};

/** Creates a new cluster from a data directory or a backup. Throws if that is not possible, leaving the existing data in place. */
export async function recoverCluster(
  configuration: Configuration,
  { from, at, identityFiles, isForced, needsNewClusterId, keepsSequences }: Omit<RecoveryArguments, 'wantsHelp' | 'settings'>,
  output: RecoveryOutput,
  /** Called before the existing data is replaced. Until then, the process may exit without changing that data. */
  onInstall: () => void = () => undefined,
): Promise<void> {
  const target = resolve(configuration.dataDir);
  const source = from === null ? target : locationText(from);
  const isInPlace = source === target;
  if (from?.type !== 's3' && !existsSync(source))
    throw new Error(`${source} does not exist; set --from to a replica's data directory, a backup file or a continuous backup`);
  const location = from !== null && (from.type === 's3' || isContinuousBackup(source)) ? from : null;
  if (location === null && (at !== null || identityFiles.length > 0))
    throw new Error(`--at and --identity require a continuous backup, but ${source} is not one; set --from to the replicas' --backup-url`);
  const isTargetUsed = listStores(target).length > 0;
  await assertNoMemberRunning(configuration, isForced, output);
  // Open and close the target data directory, to verify that no running replica holds its lock.
  if (!isInPlace && isTargetUsed) await withStores<boolean>(target, output, (_ports, done) => done(null, true));

  // These states are read first, so that only one tree is in use at a time.
  const replaced = await readReplacedStates(configuration, target, source, output);
  let state: Source;
  if (location !== null) {
    const moment = at ?? { type: 'latest' };
    const backup = { location, moment, identityFiles, acceptsOutdated: isForced && at === null };
    state = { replica: 0, ...(await readContinuousBackup(configuration, backup, output.progress)) };
  } else if (statSync(source).isDirectory()) state = await readDataDirectory(configuration, source, output);
  else state = await readBackup(configuration, source, isForced, output);
  if (isInPlace && state.replica !== 0 && state.replica !== configuration.engine.replica) {
    throw new Error(`${source} belongs to replica ${state.replica}; recover and start it with --replica ${state.replica}`);
  }
  for (const line of state.summary) output.out(line);
  if (whyOutdated(state.tree) !== null)
    output.progress(
      'warning: ZooKeeper was authoritative at this state, so the new cluster is outdated and accepts no writes; see grove migrate',
    );
  const { znodeCount, sessionCount, clusterId: sourceClusterId } = state.tree;
  const warning = location !== null || !statSync(source).isDirectory() ? whyEmpty(znodeCount) : null;
  if (warning !== null) output.progress(`warning: ${warning}`);

  output.progress('writing the recovered data …');
  const otherStates = [...replaced, ...(state.otherStates ?? [])];
  const volume = new StagingDirectory(target);
  // A directory from elsewhere may be a copy of one that was used later.
  const isUnusedRecovery = isInPlace && state.isUnusedRecovery === true;
  const rescued = { ...state, otherStates, needsNewClusterId, keepsSequences, isUnusedRecovery };
  let begun: { readonly zxid: number; readonly skipped: number };
  try {
    begun = await withStores(volume.directory, output, (ports, done) =>
      beginRecoveredCluster(configuration.engine, ports, rescued, (error, zxid, skipped) => done(error, { zxid, skipped })),
    );
  } catch (error) {
    volume.discard();
    throw error;
  }
  onInstall();
  const kept = await volume.install();

  const { replica, initialMembers } = configuration.engine;
  const others = initialMembers.filter(({ id }) => id !== replica).map(({ id, peerAddress }) => `${id} (${peerAddress})`);
  output.out(`The new cluster has ${state.tree.znodeCount} znodes and starts at zxid ${begun.zxid}.`);
  output.out(describeClusterId(sourceClusterId, state.tree.clusterId));
  output.out(describeSequences(keepsSequences ? null : begun.skipped, state.tree.sequenceFloor, isInPlace ? kept : null));
  output.out(describeAccess(state.tree.callers.policy));
  if (sessionCount > 0) output.out(`Sessions closed: ${sessionCount}. Ephemeral znodes deleted: ${znodeCount - state.tree.znodeCount}.`);
  if (kept !== null) output.out(`The previous data was moved to ${kept}. Delete it after you have verified the new cluster.`);
  output.out(
    others.length === 0
      ? `Now start replica ${replica}.`
      : `Now start replica ${replica}. Then start each remaining replica (${others.join(' and ')}) with an empty data directory; it joins and becomes a voter automatically.`,
  );
}

/** Returns the marks of the states in the target directory. That data may be the reason for the recovery, so it may be unreadable. */
async function readReplacedStates(
  configuration: Configuration,
  target: string,
  source: string,
  output: RecoveryOutput,
): Promise<StateMarks[]> {
  const states: StateMarks[] = [];
  for (const directory of listStates(target).filter((each) => each !== source)) {
    try {
      states.push(stateMarksOf(await readDataDirectory(configuration, directory, output)));
    } catch (error) {
      output.progress(unreadableStateWarning(directory, (error as Error).message));
    }
  }
  return states;
}

/** Returns true for a timeline or a directory of timelines, and for a directory that is easily mistaken for one, which the reader explains. */
function isContinuousBackup(path: string): boolean {
  if (!statSync(path).isDirectory() || listStores(path).length > 0) return false;
  return hasTimeline(path) || readdirSync(path).some((name) => name.endsWith('.backup'));
}

/** `skipped` is null if the operator declined the jump. `movedSource` is the new path of a source that the recovery has replaced. */
function describeSequences(skipped: number | null, floor: number, movedSource: string | null): string {
  if (skipped === null)
    return 'Sequence counters are unchanged (--keep-sequences), so sequential names of lost writes will be issued again.';
  if (skipped === 0) return 'Sequence counters were not advanced again, because no sequential name was issued since the last recovery.';
  const later = floor === 0 ? '' : ` Under new parents, numbers start at ${floor}.`;
  const flags = `--keep-sequences${movedSource === null ? '' : ` --from ${movedSource}`}`;
  return `Sequence counters were advanced by ${skipped}, so that no sequential name repeats.${later} To decline this, recover again with ${flags}.`;
}

function describeAccess(policy: RescuedState['tree']['callers']['policy']): string {
  if (policy === null) return 'The source has no access policy, so only znode ACLs restrict clients.';
  const revoked = policy.document.revoked?.map(({ subject }) => subject).join('; ') || 'none';
  return (
    `Revoked certificates: ${revoked}. Any other certificate, password or permission that was withdrawn after the source's last write ` +
    'is valid again. Repeat those changes as soon as the replica runs; see `grove tls list` and `grove access show`.'
  );
}

function writtenAt(timeMs: number): string {
  return timeMs === 0 ? '; the cluster never had a write' : `, written at ${new Date(timeMs).toISOString()}`;
}

function describeClusterId(source: string, recovered: string): string {
  if (recovered === '') return 'The source has no cluster ID. The cluster gets a new one when you run grove member raise.';
  return recovered === source
    ? `It keeps the cluster ID ${source}, so existing clients accept it. For a test copy, recover with --new-cluster-id instead.`
    : `It has the new cluster ID ${recovered} (--new-cluster-id), so clients of cluster ${source} refuse it.`;
}

/**
 * Throws if another member is running and has data, unless `isForced` is true. That member may be part of a majority whose data is newer
 * than the data being recovered.
 */
async function assertNoMemberRunning(configuration: Configuration, isForced: boolean, output: RecoveryOutput): Promise<void> {
  const alive = await describeRunningMembers(configuration);
  if (alive.length === 0) return;
  const description = alive.join(', ');
  if (!isForced) {
    throw new Error(
      `${description}. If a majority of the members is running with its data, no recovery is needed: start this replica with an empty data directory instead. Otherwise, stop all replicas, including any that a supervisor restarted with an empty data directory, and run this command again`,
    );
  }
  output.progress(`${description}; continuing because of --force, but the old cluster's clients will not see the new cluster's data`);
}

async function readDataDirectory({ engine }: Configuration, directory: string, output: RecoveryOutput): Promise<Source> {
  if (!listStores(directory).includes('log')) throw new Error(`${directory} contains no replica data`);
  output.progress(`reading ${directory} …`);
  let reportedMs = Date.now();
  const rescued = await withStores<RescuedDataDir>(directory, output, (ports, done) => {
    const progress = (applied: number, all: number): void => {
      if (Date.now() - reportedMs < 1_000) return;
      reportedMs = Date.now();
      output.progress(`replaying the log: ${applied} of ${all} entries applied …`);
    };
    readDataDir(engine, ports, progress, done);
  });
  const { tree, committed, damage, config } = rescued;
  const last = tree.appliedZxid;
  const others = votersOf(config).filter((id) => id !== engine.replica);
  const summary = [
    `${directory} contains ${tree.znodeCount} znodes, up to zxid ${last}${writtenAt(tree.lastTimeMs)}.`,
    last > committed
      ? `Writes up to zxid ${committed} are known to be committed. Later writes are kept too, although some may never have been acknowledged.`
      : 'All of these writes are known to be committed.',
    ...(others.length === 0
      ? []
      : [`Possibly lost: any later writes that ${others.map((id) => `replica ${id}`).join(' and ')} committed without this replica.`]),
    ...(damage === null ? [] : [`The log is corrupted (${damage}). All entries after the corruption are missing from the recovered data.`]),
  ];
  return { ...rescued, summary };
}

async function readBackup({ engine }: Configuration, file: string, isForced: boolean, output: RecoveryOutput): Promise<Source> {
  const backup = await openBackup(file);
  const { header } = backup;
  output.progress(`reading ${file} …`);
  const loader = savedStateLoader(engine);
  for await (const chunk of backup.chunks()) loader.add(chunk);
  const tree = loader.finish(header.zxid, header.digest);
  const outdated = isForced ? null : whyOutdated(tree);
  if (outdated !== null)
    throw new Error(`when ${file} was saved, ${outdated}. Use a backup from when Grove was authoritative, or accept this one with --force`);
  return {
    replica: 0,
    tree,
    lineage: lineageOf(header),
    term: 0,
    summary: [
      `${file} contains ${tree.znodeCount} znodes of cluster ${header.cluster}, up to zxid ${header.zxid}${writtenAt(header.timeMs)}.`,
      'Writes after that zxid are not in the backup.',
    ],
  };
}

/** Opens the stores in a data directory, runs `work`, and closes the stores. */
async function withStores<T>(
  directory: string,
  output: RecoveryOutput,
  work: (ports: EnginePorts, done: (error: Error | null, result: T | null) => void) => void,
): Promise<T> {
  const { promise: failure, reject: failed } = Promise.withResolvers<never>();
  failure.catch(() => undefined);
  const options: OpenOptions = {
    alwaysProbe: true,
    onSetAside: ({ movedTo, reason }) => output.progress(`moved a corrupted store to ${movedTo}: ${reason}`),
  };
  const stores = await openStores(directory, failed, Infinity, options).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new Error(/lock/i.test(reason) ? `${directory} is in use; stop the replica that uses it (${reason})` : `${directory}: ${reason}`);
  });
  try {
    const ports: EnginePorts = {
      ...stores,
      clock: new SystemClock(),
      random: new SystemRandom(),
      transport: offlineTransport,
      host: recoveryHost(output.progress, failed),
    };
    const result = new Promise<T>((done, fail) =>
      work(ports, (error, value) => {
        if (error === null && value !== null) done(value);
        else fail(error ?? new Error('a recovery step completed with neither a result nor an error'));
      }),
    );
    return await Promise.race([result, failure]);
  } finally {
    const { log, snapshots, tailMarker, journal } = stores;
    for (const store of [log, snapshots, tailMarker, ...(journal === undefined ? [] : [journal])]) {
      await new Promise<void>((done) => store.close(() => done()));
    }
  }
}
