import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import { Selection } from '../source/selection';
import type { Source } from '../source/source';
import { portAccessOf, type PortOptions } from './port-access';
import { compareThroughPort, type PortComparison } from './port-comparison';
import { PortUnusable } from './port-session';

/**
 * Compares the state that was read from ZooKeeper's files with its client port, and then polls that state. Returns null, with a note, if
 * the configured ports cannot be used, as when ZooKeeper is stopped. An address that the operator has named must work.
 */
export async function compareFilesWithPort(
  context: Context,
  source: Source,
  state: ZooKeeperState,
  options: PortOptions,
  signal: AbortSignal,
): Promise<PortComparison | null> {
  const { terminal } = context;
  const content = new Selection(state, false);
  const access = portAccessOf(context, source, state, options);
  const catchUp = (): Promise<Selection> => state.poll(signal).then(() => content);
  try {
    return await compareThroughPort(content, state.lastZxid, { access, terminal, signal, total: content.size, catchUp });
  } catch (error) {
    if (!(error instanceof PortUnusable) || options.addresses !== null) throw error;
    terminal.note(`Only ZooKeeper's files were compared. ${error.message}.`);
    return null;
  }
}
