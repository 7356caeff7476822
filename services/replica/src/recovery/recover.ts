import { randomBytes } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { openBackup } from '@grove/backup';
import { beginRecoveredCluster, readVolume, savedStateLoader } from '@grove/engine';
import type { EnginePorts, PeerTransport, RescuedState, RescuedVolume } from '@grove/engine';
import { votersOf } from '@grove/raft';
import type { Configuration } from '../configuration/configuration';
import { openStores, type OpenOptions } from '../disk/stores';
import { identify } from '../peers/identify';
import { SystemClock } from '../process/clock';
import { SystemRandom } from '../process/random';
import { NewVolume, partsOf } from './new-volume';
import { rescueHost } from './rescue-host';

export interface RecoveryOutput {
  /** Prints a line of the result. */
  out(line: string): void;
  /** Prints a warning or a progress message. */
  say(line: string): void;
}

interface Source extends RescuedState {
  /** The ID of the replica that owns the data, or 0 if there is none. */
  readonly replica: number;
  readonly described: readonly string[];
}

const nobody: PeerTransport = {
  setPeers: () => undefined,
  send: () => undefined,
  redial: () => undefined,
  identify: (_peer, done) => done(null),
  leave: () => undefined,
};

/** Creates a new cluster from a data directory or a backup. Throws if that is not possible, leaving the existing data in place. */
export async function recoverCluster(
  configuration: Configuration,
  from: string | null,
  isForced: boolean,
  output: RecoveryOutput,
): Promise<void> {
  const target = resolve(configuration.dataDir);
  const source = resolve(from ?? configuration.dataDir);
  const isInPlace = source === target;
  if (!existsSync(source)) throw new Error(`there is no ${source}`);
  const isTargetUsed = partsOf(target).length > 0;
  await expectNobody(configuration, isForced, output);
  // Open the target once, to verify that no running replica holds its lock.
  if (!isInPlace && isTargetUsed) await inFolder<boolean>(target, output, (_ports, done) => done(null, true));

  const state = statSync(source).isDirectory()
    ? await readFolder(configuration, source, output)
    : await readBackup(configuration, source, output);
  if (isInPlace && state.replica !== 0 && state.replica !== configuration.engine.replica) {
    throw new Error(`${source} belongs to replica ${state.replica}: recover it with --replica ${state.replica}, and start it so`);
  }
  for (const line of state.described) output.out(line);
  const { znodeCount, sessionCount } = state.tree;

  output.say('writing the new data …');
  const volume = new NewVolume(target);
  let zxid: number;
  try {
    zxid = await inFolder(volume.folder, output, (ports, done) => beginRecoveredCluster(configuration.engine, ports, state, done));
  } catch (error) {
    volume.discard();
    throw error;
  }
  const kept = await volume.takePlace();

  const { replica, initialMembers } = configuration.engine;
  const others = initialMembers.filter(({ id }) => id !== replica).map(({ id, peerAddress }) => `${id} (${peerAddress})`);
  output.out(`The new cluster has ${state.tree.znodeCount} znodes and begins at zxid ${zxid}.`);
  if (sessionCount > 0) output.out(`${sessionCount} sessions have ended, with ${znodeCount - state.tree.znodeCount} ephemeral znodes.`);
  if (kept !== null) output.out(`What was there before: ${kept}. Delete it when all is well.`);
  output.out(
    others.length === 0
      ? `Now start replica ${replica}.`
      : `Now start replica ${replica}, then ${others.join(' and ')} with empty data folders: they are taken in and vote by themselves.`,
  );
}

/** Throws, unless forced, if another member is running and has data. It may be part of a majority with newer data than the source. */
async function expectNobody({ engine, peer }: Configuration, isForced: boolean, output: RecoveryOutput): Promise<void> {
  const { replica, clusterName, featureLevel, initialMembers } = engine;
  const hello = { replica, cluster: clusterName, featureLevel, incarnation: '', process: randomBytes(8).toString('hex'), joins: true };
  const answers = await Promise.all(
    initialMembers
      .filter(({ id }) => id !== replica)
      .map(
        ({ id, peerAddress }) =>
          new Promise<string | null>((done) => {
            identify(id, peerAddress, hello, peer, new SystemClock(), (there) =>
              done(there === null || there.lineage === null ? null : `replica ${id} answers at ${peerAddress} and has data`),
            );
          }),
      ),
  );
  const alive = answers.filter((answer) => answer !== null);
  if (alive.length === 0) return;
  const what = alive.join(', ');
  if (!isForced) {
    throw new Error(
      `${what}. If the data is there and a majority of the members lives, nothing is lost: start this replica with an empty folder instead. Otherwise stop all replicas, also those that a supervisor has started again with empty folders, and recover then`,
    );
  }
  output.say(`${what}: its clients will not be in the cluster that begins here`);
}

async function readFolder({ engine }: Configuration, folder: string, output: RecoveryOutput): Promise<Source> {
  if (!partsOf(folder).includes('log')) throw new Error(`${folder} holds no data of a replica`);
  output.say(`reading ${folder} …`);
  let toldMs = Date.now();
  const rescued = await inFolder<RescuedVolume>(folder, output, (ports, done) => {
    const progress = (applied: number, all: number): void => {
      if (Date.now() - toldMs < 1_000) return;
      toldMs = Date.now();
      output.say(`applied ${applied} of ${all} entries of the log`);
    };
    readVolume(engine, ports, progress, done);
  });
  const { tree, committed, damage, config } = rescued;
  const last = tree.appliedZxid;
  const others = votersOf(config).filter((id) => id !== engine.replica);
  const described = [
    `${folder} holds ${tree.znodeCount} znodes, up to zxid ${last}${tree.lastTimeMs === 0 ? '' : `, written at ${new Date(tree.lastTimeMs).toISOString()}`}.`,
    last > committed
      ? `Up to zxid ${committed} a majority is known to have had it; what is behind that is kept, though some of it may never have been acknowledged.`
      : 'A majority is known to have had all of it.',
    ...(others.length === 0
      ? []
      : [
          `What may be missing: writes that were acknowledged after that by ${others.map((id) => `replica ${id}`).join(' and ')} without this one.`,
        ]),
    ...(damage === null ? [] : [`The log is damaged (${damage}): what lay behind that is missing too.`]),
  ];
  return { ...rescued, described };
}

async function readBackup({ engine }: Configuration, file: string, output: RecoveryOutput): Promise<Source> {
  const backup = await openBackup(file);
  const { header } = backup;
  output.say(`reading ${file} …`);
  const loader = savedStateLoader(engine);
  for await (const chunk of backup.chunks()) loader.add(chunk);
  const tree = loader.finish(header.zxid, header.digest);
  const { clusterId, earlierClusterIds } = header;
  return {
    replica: 0,
    tree,
    lineage: { clusterId, earlierClusterIds },
    term: 0,
    described: [
      `${file} holds ${tree.znodeCount} znodes of cluster ${header.cluster}, up to zxid ${header.zxid}, written at ${new Date(header.timeMs).toISOString()}.`,
      'What was written after that is not in it.',
    ],
  };
}

/** Opens the stores in a data directory, runs `work`, and closes them. */
async function inFolder<T>(
  folder: string,
  output: RecoveryOutput,
  work: (ports: EnginePorts, done: (error: Error | null, result: T | null) => void) => void,
): Promise<T> {
  let failed: (error: Error) => void = () => undefined;
  const failure = new Promise<never>((_, reject) => {
    failed = reject;
  });
  failure.catch(() => undefined);
  const options: OpenOptions = {
    alwaysProbe: true,
    onSetAside: ({ movedTo, reason }) => output.say(`a corrupted store was set aside as ${movedTo}: ${reason}`),
  };
  const stores = await openStores(folder, failed, Infinity, options).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new Error(/lock/i.test(reason) ? `${folder} is in use: stop the replica that runs there (${reason})` : `${folder}: ${reason}`);
  });
  try {
    const ports: EnginePorts = {
      ...stores,
      clock: new SystemClock(),
      random: new SystemRandom(),
      transport: nobody,
      host: rescueHost(output.say, failed),
    };
    const result = new Promise<T>((done, fail) =>
      work(ports, (error, value) => {
        if (error === null && value !== null) done(value);
        else fail(error ?? new Error('nothing was read'));
      }),
    );
    return await Promise.race([result, failure]);
  } finally {
    const { log, snapshots, witness, journal } = stores;
    for (const store of [log, snapshots, witness, ...(journal === undefined ? [] : [journal])]) {
      await new Promise<void>((done) => store.close(() => done()));
    }
  }
}
