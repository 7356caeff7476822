import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, digestIdentity, type Auth, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { NO_REAPER } from '../../cluster/replica-program';
import { repositoryRoot } from '../../cluster/repository';
import { unpack, writeDirectory, type Files } from '../pack';
import { recordedFile } from '../release';
import { SUPERUSER, type RecordedState } from './recorded-state';

const DAY_MS = 86_400_000;
export const SUPERUSER_AUTH = { scheme: 'digest', credential: `${SUPERUSER.user}:${SUPERUSER.password}` } as const;
const PEER_ROUTE = join(repositoryRoot, 'test', 'chaos', 'peer-route.cjs');

const opened: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const resource of opened.splice(0)) await resource.close();
});

/** Returns the files in a recorded archive, and the state that the release reported when it wrote them. */
export function readRecording(commit: string, pack: string): { readonly files: Files; readonly state: RecordedState } {
  const files = new Map(unpack(readFileSync(recordedFile(commit, pack))));
  const state = JSON.parse(Buffer.from(files.get('state.json') ?? []).toString()) as RecordedState;
  files.delete('state.json');
  return { files, state };
}

interface RecordingOptions {
  /** Returns further environment variables of the replicas. It receives the cluster's directory. */
  readonly settings?: (directory: string) => Readonly<Record<string, string>>;
  /** Further Node.js arguments of the replicas. */
  readonly nodeArgs?: readonly string[];
}

/**
 * Unpacks a recording into a new cluster of the current version. The cluster is not started, and is closed after the test. Each replica
 * gets new ports, and connections to its recorded peer address are redirected to its new peer port.
 */
export async function openRecording(
  commit: string,
  pack: string,
  replicas: number,
  { settings, nodeArgs = [] }: RecordingOptions = {},
): Promise<{ readonly cluster: GroveCluster; readonly state: RecordedState }> {
  const { files, state } = readRecording(commit, pack);
  const cluster = await GroveCluster.make({
    name: `compat-${commit}`,
    replicas,
    flags: { 'superuser-digest': digestIdentity(SUPERUSER.user, SUPERUSER.password).id, 'session-timeout-max-ms': DAY_MS },
    nodeArgs: ['--require', PEER_ROUTE, ...NO_REAPER, ...nodeArgs],
    envOf: () => ({
      ...settings?.(cluster.directory),
      GROVE_TEST_ROUTES: JSON.stringify(
        Object.fromEntries(cluster.ids.map((id) => [state.peerAddresses[id - 1], Number(cluster.peerAddress(id).split(':')[1])])),
      ),
    }),
  });
  opened.push(cluster);
  writeDirectory(files, cluster.directory);
  return { cluster, state };
}

export async function start(cluster: GroveCluster): Promise<void> {
  cluster.startAll();
  await cluster.waitReady();
}

/** Opens a session that is closed after the test. */
export async function connectAs(cluster: GroveCluster, ...auth: readonly Auth[]): Promise<GroveClient> {
  const client = await connect({ endpoints: cluster.endpoints(), auth });
  opened.push({ close: () => client.close(1) });
  return client;
}
