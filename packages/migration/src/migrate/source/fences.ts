import { newFenceName } from '../../files/file-names';
import type { DirectoryChange, Fence } from '../../writing/server-directories';
import type { Source } from './source';
import type { SourceServer } from './source-server';

type Servers = Pick<Source, 'servers'>;

export interface PlacedFence {
  readonly server: SourceServer;
  readonly fence: Fence;
}

/** Each run has a fence of its own, so that it never removes one that another run relies on. */
export function newFence(clusterId: string): Fence {
  return { name: newFenceName(), clusterId };
}

export async function listFences({ servers }: Servers): Promise<PlacedFence[]> {
  const lists = await Promise.all(servers.map(async (server) => (await server.fences()).map((fence) => ({ server, fence }))));
  return lists.flat();
}

/** Applies a change to every server. If one fails, it waits for the others, so that no change is still in progress afterwards. */
export function changeAll({ servers }: Servers, change: DirectoryChange): Promise<void> {
  return whenAllEnded(servers.map((server) => server.apply(change)));
}

/**
 * Removes fences. The caller must have listed them first, and then have had a batch confirmed, which supersedes the runs that placed them.
 * Unless that batch was in the phase `importing`, a fence of the caller must remain.
 */
export function removeFences(placed: readonly PlacedFence[]): Promise<void> {
  return whenAllEnded(placed.map(({ server, fence }) => server.apply({ type: 'unfence', fence })));
}

/** Returns the reasons why the servers' directories cannot be changed. */
export async function whyUnwritable({ servers }: Servers): Promise<string[]> {
  const reasons = await Promise.all(servers.map((server) => server.whyUnwritable()));
  return reasons.filter((reason) => reason !== null);
}

/** Describes the first fence that belongs to another cluster, or returns null. */
export function foreignFence(placed: readonly PlacedFence[], clusterId: string): string | null {
  const found = placed.find(({ fence }) => fence.clusterId !== clusterId);
  if (found === undefined) return null;
  return `${found.server.files.label} was fenced for the Grove cluster ${found.fence.clusterId}, which may have newer data`;
}

async function whenAllEnded(changes: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(changes);
  await Promise.all(changes);
}
