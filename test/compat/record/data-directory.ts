import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as ClientPackage from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { untilBackedUp } from '../../integration/backup/backup-age';
import { Login, writeAccessPolicy } from '../data-directory/access-policy';
import { deleteAsOwner, failWrites, populate, writeGuarded } from '../data-directory/populate';
import { changePast, purgeSecret, queryHistory, restorePast, writePast } from '../data-directory/recorded-history';
import {
  BACKUP_FILE,
  CONTINUOUS_DIRECTORY,
  describeSession,
  nextChanges,
  SUPERUSER,
  type RecordedState,
} from '../data-directory/recorded-state';
import { listAll } from '../data-directory/listing';
import { writeHolds, writeRecipeData, writeServedRecipes } from '../data-directory/recipe-data';
import { readDirectory, type Files } from '../pack';
import { releasedCommand } from '../programs/run-commands';
import { ReleasedFile, releasedLibrary, releasedProgram } from '../release';

const DAY_MS = 86_400_000;
/**
 * The number of log entries between snapshots. It is chosen so that several snapshots are taken and the log has more entries after the last
 * snapshot.
 */
const SNAPSHOT_EVERY = 150;
/** The number of log bytes between snapshots. It is small enough that the log has several segments. */
const SNAPSHOT_EVERY_BYTES = 65_536;
const CHANGES = 330;
const AS_SUPERUSER = { auth: [{ scheme: 'digest', credential: `${SUPERUSER.user}:${SUPERUSER.password}` }] };

function dataFiles(cluster: GroveCluster): (readonly [string, Uint8Array])[] {
  return cluster.ids.flatMap((id) =>
    [...readDirectory(cluster.dataDirectory(id))].map(([path, bytes]) => [`replica-${id}/${path}`, bytes] as const),
  );
}

/** Runs the released CLI, and rejects if it fails. */
async function runReleased(args: readonly string[], environment: Readonly<Record<string, string>> = {}): Promise<void> {
  const code = await releasedCommand().run(args, environment, {
    out: () => undefined,
    note: (line) => console.error(line),
    progress: () => undefined,
    isInteractive: false,
    readStdin: () => Promise.resolve(new Uint8Array(0)),
    interrupted: new Promise(() => undefined),
  });
  if (code !== 0) throw new Error(`grove ${args.join(' ')} exited with ${code}`);
}

/** Runs the released `grove backup save`, and returns the file. */
async function saveBackup(cluster: GroveCluster): Promise<Uint8Array> {
  const file = join(cluster.directory, BACKUP_FILE);
  await runReleased(['backup', 'save', file], {
    GROVE_ENDPOINTS: cluster.endpoints().join(','),
    GROVE_AUTH: `digest:${SUPERUSER.user}:${SUPERUSER.password}`,
  });
  return readFileSync(file);
}

/**
 * Starts replicas of the released version, writes with the released client, reads back the full state, and kills the replicas.
 *
 * @returns The resulting data directories, and a backup and a continuous backup of the same state. Each includes `state.json`, a `RecordedState`.
 */
export async function recordDataDirectories(
  replicas: number,
): Promise<{ readonly directories: Files; readonly backup: Files; readonly continuousBackup: Files }> {
  const library = releasedLibrary();
  const backupDirectory = newDataDirectory('recorded-backup');
  const cluster = await GroveCluster.start({
    name: 'recording',
    replicas,
    program: releasedProgram(ReleasedFile.replica),
    flags: {
      'superuser-digest': library.digestIdentity(SUPERUSER.user, SUPERUSER.password).id,
      'session-timeout-max-ms': DAY_MS,
      'reap-interval-ms': DAY_MS,
      'snapshot-every-entries': SNAPSHOT_EVERY,
      'snapshot-every-bytes': SNAPSHOT_EVERY_BYTES,
      'log-keep-entries': 20,
      'backup-url': backupDirectory,
      'backup-interval-ms': 100,
    },
  });
  try {
    const endpoints = cluster.endpoints();
    const open = (): Promise<ClientPackage.GroveClient> => library.connect({ endpoints, sessionTimeoutMs: DAY_MS });
    const clients = [await open(), await open(), await open()] as const;
    const [admin, anna, bert] = clients;
    await admin.addAuth('digest', `${SUPERUSER.user}:${SUPERUSER.password}`);
    await purgeSecret(admin);
    await untilBackedUp(cluster);
    await populate(library, endpoints, clients);
    await deleteAsOwner(library, endpoints, anna, '/owned');
    await failWrites(library, endpoints, anna);
    await writeGuarded(library, endpoints, anna, '/guarded');
    await writeRecipeData(await library.connectRecipes({ endpoints, sessionTimeoutMs: DAY_MS }));
    await writeServedRecipes(cluster.endpoint(1), DAY_MS);
    await writeAccessPolicy(library, admin);
    const alice = await library.connect({ endpoints, sessionTimeoutMs: DAY_MS, auth: [Login.alice] });
    await alice.create('/billing/alice', 'logged in by password', { ephemeral: true });
    await writePast(admin);
    const earlierListing = await listAll(admin);
    const earlier = admin.lastZxid;
    await untilBackedUp(cluster);
    // RocksDB flushes to SST files when it opens. Restart so that the recording contains both SST files and a write-ahead log.
    await cluster.killAll();
    cluster.startAll();
    await cluster.waitReady();

    const stream = admin.watchStream('/watched', { recursive: true });
    await stream.live();
    await admin.create('/watched', new Uint8Array(0));
    await nextChanges(stream, 1);
    const cursor = Buffer.from(stream.cursor).toString('base64');
    // Send one write at a time, because most log entries in real use are produced that way.
    for (let n = 0; n < CHANGES / 3; n++) {
      await admin.create(`/watched/${n}`, Buffer.from(`${n}`));
      await admin.setData(`/watched/${n}`, Buffer.from(`${n} again`));
      if (n % 2 === 0) await admin.delete(`/watched/${n}`);
      else await admin.create(`/watched/${n}/child`, new Uint8Array(0));
    }
    const changes = await nextChanges(stream, CHANGES);
    await changePast(admin);
    await restorePast(admin);
    // The earlier deletions and failures are in a snapshot by now. These are replayed from the log.
    await deleteAsOwner(library, endpoints, bert, '/recipes/owned');
    await failWrites(library, endpoints, bert);
    await writeGuarded(library, endpoints, bert, '/recipes/guarded');
    const closing = await open();
    await closing.create('/recipes/closing', '', { ephemeral: true });
    const closingSession = await describeSession(closing);
    await library.terminateSession(cluster.endpoint(1), closing.sessionId, { ...AS_SUPERUSER, noWait: true });
    const holds = await writeHolds(cluster.endpoint(1), DAY_MS);
    const backup = await saveBackup(cluster);

    const sessions = [];
    for (const client of [...clients, alice]) sessions.push(await describeSession(client));
    const listing = await listAll(admin);
    const moments = { earlier, later: admin.lastZxid };
    const answers = await queryHistory(admin, moments);
    await untilBackedUp(cluster);
    await cluster.waitSameDigest();
    const { appliedIndex, digest, sessions: sessionCount } = await cluster.status(1);
    const peerAddresses = cluster.ids.map((id) => cluster.peerAddress(id));
    const state: RecordedState = {
      peerAddresses,
      appliedIndex,
      digest,
      listing,
      sessions,
      sessionCount,
      holds,
      closingSession,
      clusterId: admin.clusterId ?? '',
      history: { moments, answers },
      earlierListing,
      watched: { cursor, changes },
    };
    await cluster.killAll();
    const backupFiles = [...readDirectory(backupDirectory)].map(([path, bytes]) => [`${CONTINUOUS_DIRECTORY}/${path}`, bytes] as const);
    const stateFile = ['state.json', Buffer.from(JSON.stringify(state))] as const;
    return {
      directories: new Map<string, Uint8Array>([stateFile, ...dataFiles(cluster)]),
      backup: new Map<string, Uint8Array>([stateFile, [BACKUP_FILE, backup]]),
      continuousBackup: new Map<string, Uint8Array>([stateFile, ...backupFiles]),
    };
  } finally {
    await cluster.close();
    rmSync(backupDirectory, { recursive: true });
  }
}

/** Initializes a replica that has TLS, and returns its data directory. Its log still has the block that closed the new cluster. */
export async function recordClosedCluster(): Promise<Files> {
  const library = releasedLibrary();
  const certificates = newDataDirectory('recorded-certificates');
  await runReleased(['tls', 'init', '127.0.0.1', '--dir', certificates]);
  const server = join(certificates, 'hosts', '127.0.0.1', 'server');
  const cluster = await GroveCluster.make({
    name: 'recording',
    replicas: 1,
    program: releasedProgram(ReleasedFile.replica),
    flags: { 'superuser-digest': library.digestIdentity(SUPERUSER.user, SUPERUSER.password).id },
    env: {
      GROVE_FORM: 'false',
      GROVE_CLIENT_TLS_CERT: `${server}.crt`,
      GROVE_CLIENT_TLS_KEY: `${server}.key`,
      GROVE_CLIENT_ALLOW_PLAINTEXT: 'true',
    },
  });
  try {
    cluster.startAll();
    await until('the cluster is initialized', 30_000, () => library.initializeCluster(cluster.endpoint(1), AS_SUPERUSER));
    await cluster.waitReady();
    const admin = await library.connect({ endpoints: cluster.endpoints(), ...AS_SUPERUSER });
    await admin.create('/secret', 'only for the superuser');
    const state = { peerAddresses: [cluster.peerAddress(1)], listing: await listAll(admin) } satisfies Partial<RecordedState>;
    await admin.close();
    await cluster.killAll();
    return new Map([['state.json', Buffer.from(JSON.stringify(state))], ...dataFiles(cluster)]);
  } finally {
    await cluster.close();
    rmSync(certificates, { recursive: true });
  }
}
