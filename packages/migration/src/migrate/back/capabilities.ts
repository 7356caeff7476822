import type { ImportedZnode } from '@grove/wire';
import { configZnode, releaseOf, type Release } from '../../writing/config-znode';
import type { Context } from '../context';
import { valueOf } from '../config/zoo-config';
import { loadState, type Source } from '../source/source';
import type { ExportedState } from './exported-state';

/** ZooKeeper reads jute.maxbuffer only from its JVM options, which a stopped server does not show. */
const JUTE_MAXBUFFER_DEFAULT = 0xfffff;

/** What every ZooKeeper server is known to support. */
export interface Capabilities {
  readonly dataBytesMax: number;
  /** Containers need 3.5. */
  readonly release: Release;
  readonly hasTtl: boolean;
  /** The servers' /zookeeper/config, or null if they have none. */
  readonly config: ImportedZnode | null;
}

/** Reads the files that the servers have now. New servers, and those whose files are damaged, are of an unknown release. */
export async function capabilitiesOf(context: Context, source: Source, signal: AbortSignal): Promise<Capabilities> {
  const release = await loadState(context, source, true, signal).then(releaseOf, (): Release => 'unknown');
  signal.throwIfAborted();
  const configs = source.servers.map(({ config }) => config ?? source.sharedConfig);
  const [, version = '0'] = /\.dynamic\.([0-9a-f]+)$/.exec(valueOf(configs[0] ?? null, 'dynamicConfigFile') ?? '') ?? [];
  return {
    dataBytesMax: JUTE_MAXBUFFER_DEFAULT,
    release,
    hasTtl: release === '3.5+' && configs.every((config) => valueOf(config, 'extendedTypesEnabled')?.toLowerCase() === 'true'),
    config: configZnode(release, source.membership, parseInt(version, 16), Date.now()),
  };
}

/**
 * Yields the znodes of the snapshot. A server takes a kind that it does not support for an ephemeral znode of a dead session, and deletes
 * it with its children when it becomes the leader, without telling the followers. Such a znode is therefore written as persistent.
 */
export function* supportedZnodes(state: ExportedState, { release, hasTtl, config }: Capabilities): Iterable<ImportedZnode> {
  for (const znode of state.znodes()) {
    const isUnsupported = (znode.kind === 'ttl' && !hasTtl) || (znode.kind === 'container' && release !== '3.5+');
    yield isUnsupported ? { ...znode, kind: 'persistent', ttlMs: 0 } : znode;
  }
  if (config !== null) yield config;
}
