import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import { portAccessOf, type PortAccess } from '../client-port/port-access';
import { compareThroughPort, describePortComparison } from '../client-port/port-comparison';
import { PortUnusable } from '../client-port/port-session';
import type { RunReport } from '../run/run-report';
import { Selection, type Content } from '../source/selection';
import type { BackOptions } from './back-options';
import type { Destination } from './destination';
import type { HandedOver } from './handover';

/** Returns how the client port will be reached after the return. */
export function accessTo(context: Context, { source, listings }: Destination, { clientPort }: BackOptions): PortAccess {
  return portAccessOf(context, source, { membership: source.membership, servers: listings }, clientPort);
}

/**
 * Compares what clients read on each server with the state that the servers were given, and throws if any differs. A resumed run no longer
 * has that state, so it compares them with `files`, ZooKeeper's state according to its snapshot and logs.
 */
export async function verifyThroughPort(
  { context, report, signal }: { readonly context: Context; readonly report: RunReport; readonly signal: AbortSignal },
  destination: Destination,
  options: BackOptions,
  handedOver: HandedOver | null,
  files: ZooKeeperState,
): Promise<void> {
  const access = accessTo(context, destination, options);
  const logged = new Selection(files, false);
  const catchUp = (): Promise<Selection> => files.poll(signal).then(() => logged);
  const differing: string[] = [];
  const unusable: PortUnusable[] = [];
  let compared = 0;
  // Without any address, one attempt reports that.
  for (const addresses of access.addresses.length === 0 ? [[]] : access.addresses.map((address) => [address])) {
    const state: Content & { readonly size: number } = handedOver?.state ?? logged;
    const deps = { access: { ...access, addresses }, terminal: context.terminal, signal, total: state.size, catchUp };
    try {
      const result = await compareThroughPort(state, handedOver?.zxid ?? files.lastZxid, deps);
      const { examples, ...counts } = result;
      compared += 1;
      for (const { subject, message } of examples) report.warn(`${result.server}: ${subject}: ${message}`);
      if (result.differences > 0) differing.push(describePortComparison(result));
      else report.event('verified-port', counts, describePortComparison(result));
    } catch (error) {
      if (!(error instanceof PortUnusable)) throw error;
      unusable.push(error);
    }
  }
  if (differing.length > 0)
    throw new OperatorError(
      `${differing.join(' ')} Stop ZooKeeper, see its log, and keep the replicas' data directories, which have the state`,
    );
  for (const { message, hasOtherTree } of unusable) {
    const text = `ZooKeeper's tree could not be compared with Grove's. ${message}`;
    const isFatal = hasOtherTree || (compared === 0 && handedOver !== null);
    if (isFatal && options.allow?.includes('client-port') !== true) throw new OperatorError(text);
    report.warn(text);
  }
  const { length } = destination.source.servers;
  if (compared > 0 && compared < length)
    report.warn(
      `only ${compared} of ${length} servers were compared. To compare the others, run the command again with their addresses in --to`,
    );
}
