import type { ImportChange, ImportedSession } from '@grove/wire';
import type { Terminal } from '../context';
import { eachZnode } from '../source/each-znode';
import type { Content } from '../source/selection';
import { differingFields } from './znode-fields';

/** Receives a change. Returns a promise if the caller must wait. */
export type ChangeSink = (change: ImportChange) => Promise<void> | undefined;

/** Emits the changes that make `cluster` equal to `source`, in an order that the cluster accepts. */
export async function reconcile(
  source: Content & { readonly size: number },
  cluster: Content,
  emit: ChangeSink,
  terminal: Pick<Terminal, 'startProgress'>,
  signal: AbortSignal,
): Promise<void> {
  const closed = new Set(missingFrom(source.sessions(), cluster.sessions()).map(({ id }) => id));
  const deleted = new Set<string>();
  await eachZnode(cluster.znodes(), terminal.startProgress('comparing znodes:'), signal, ({ path, owner }) => {
    if (closed.has(owner) || source.znode(path) === null) deleted.add(path);
    return undefined;
  });
  // A longer path first, so that a znode has no children when it is deleted.
  for (const path of [...deleted].sort((one, other) => other.length - one.length)) await emit({ deletedPath: path });
  for (const id of closed) await emit({ closedSessionId: id });
  for (const session of missingFrom(cluster.sessions(), source.sessions())) await emit({ session });
  await eachZnode(source.znodes(), terminal.startProgress('importing znodes:', { total: source.size }), signal, (znode) => {
    const present = deleted.has(znode.path) ? null : cluster.znode(znode.path);
    return present !== null && differingFields(znode, present).length === 0 ? undefined : emit({ znode });
  });
}

/** Returns the `sessions` that `others` does not have with the same timeout. */
export function missingFrom(others: readonly ImportedSession[], sessions: readonly ImportedSession[]): ImportedSession[] {
  const timeouts = new Map(others.map(({ id, timeoutMs }) => [id, timeoutMs]));
  return sessions.filter(({ id, timeoutMs }) => timeouts.get(id) !== timeoutMs);
}
