import { ZooKeeperState } from '../../zookeeper-state';
import { membershipOf, type Membership } from '../../ensemble/membership';
import type { LoadProgress } from '../../progress';
import type { Context, Progress } from '../context';
import { usageError } from '../../operator-error';
import { megabytes } from '../wording';
import { listDirectories, type DirectoryListing } from '../../writing/directory-listing';
import { readZooConfig, type ZooConfig } from '../config/zoo-config';
import { openLocalServer } from './local-server';
import { openRemoteServer } from './remote-server';
import { parseServerName, type ServerName } from './server-name';
import type { SourceServer } from './source-server';

/** The options that all subcommands of `grove migrate` use to reach ZooKeeper's files. */
export interface SourceOptions {
  readonly via?: string;
  readonly remoteGrove: string;
  readonly config?: string;
  readonly allow?: readonly string[];
}

/** The ZooKeeper servers that the operator named. */
export interface Source {
  readonly servers: readonly SourceServer[];
  /** The file given with --config, or null. */
  readonly sharedConfig: ZooConfig | null;
  /** `sharedConfig`, followed by the servers' own files. */
  readonly configs: readonly ZooConfig[];
  /** The membership in the first configuration file that has one. */
  readonly membership: Membership | null;
  readonly otherMemberships: readonly Membership[];
  /** True with `--allow removed-servers`. */
  readonly hasRemovedServers: boolean;
}

/** Opens the servers, runs `work`, and closes them. */
export async function withSource<T>(
  context: Context,
  texts: readonly string[],
  options: SourceOptions & { readonly writes?: boolean },
  signal: AbortSignal,
  work: (source: Source) => Promise<T>,
): Promise<T> {
  const names = parseServerNames(texts, options);
  const sharedConfig = options.config === undefined ? null : await readZooConfig(options.config);
  const servers: SourceServer[] = [];
  try {
    // One at a time, because the command may prompt for a password.
    for (const name of names) {
      signal.throwIfAborted();
      context.terminal.progress(`opening ${name.text} …`);
      const remote = {
        via: options.via ?? '',
        remoteGrove: options.remoteGrove,
        timeoutMs: context.timeoutMs,
        writes: options.writes === true,
      };
      servers.push(await (name.host === null ? openLocalServer(name) : openRemoteServer(name, name.host, remote, signal)));
    }
    const configs = [sharedConfig, ...servers.map(({ config }) => config)].filter((config) => config !== null);
    const [membership = null, ...otherMemberships] = configs.flatMap(({ properties }) => membershipOf(properties) ?? []);
    const hasRemovedServers = options.allow?.includes('removed-servers') === true;
    return await work({ servers, sharedConfig, configs, membership, otherMemberships, hasRemovedServers });
  } finally {
    for (const server of servers) server.close();
  }
}

export function parseServerNames(texts: readonly string[], { via }: SourceOptions): ServerName[] {
  const names = texts.map(parseServerName);
  const repeated = texts.find((text, at) => texts.indexOf(text) !== at);
  if (repeated !== undefined) throw usageError(`${repeated} is listed twice; list each server once`);
  const remote = names.find(({ host }) => host !== null);
  if (remote !== undefined && !via)
    throw usageError(`${remote.text} is on another host, so it requires --via, such as --via 'ssh {}'; start a local path with ./`);
  if (remote === undefined && via !== undefined) throw usageError('--via requires a server in the form HOST:PATH');
  return names;
}

export function listAll({ servers }: Source, signal: AbortSignal): Promise<DirectoryListing[]> {
  return Promise.all(servers.map(({ files }) => listDirectories(files, signal)));
}

/** Builds ZooKeeper's state in memory, and shows the progress. */
export async function loadState({ terminal }: Context, source: Source, force: boolean, signal: AbortSignal): Promise<ZooKeeperState> {
  let shown: { readonly file: string; readonly progress: Progress } | null = null;
  const onProgress = ({ stage, file, done, total }: LoadProgress): void => {
    if (shown?.file !== file) {
      const label = stage === 'index' ? 'sorting znodes:' : `reading ${file}:`;
      shown = { file, progress: terminal.startProgress(label, { total, ...(stage !== 'index' && { amount: megabytes }) }) };
    }
    shown.progress.reach(done);
  };
  terminal.progress("reading ZooKeeper's files …");
  const files = source.servers.map((server) => server.files);
  const { membership, otherMemberships, hasRemovedServers } = source;
  const state = await ZooKeeperState.load(files, { membership, otherMemberships, hasRemovedServers, force, signal, onProgress });
  terminal.progress('');
  return state;
}
