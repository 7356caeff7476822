import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { portAccessOf } from '../client-port/port-access';
import type { PortAccess } from '../client-port/port-access';
import { compareThroughPort, describePortComparison } from '../client-port/port-comparison';
import { PortUnusable } from '../client-port/port-session';
import type { RunReport } from '../run/run-report';
import type { BackOptions } from './back-options';
import type { Destination } from './destination';
import type { HandedOver } from './handover';

/** Returns how the client port will be reached after the return. */
export function accessTo(context: Context, { source, listings }: Destination, { clientPort }: BackOptions): PortAccess {
  return portAccessOf(context, source, { membership: source.membership, servers: listings }, clientPort);
}

/** Compares what ZooKeeper's clients read with the state that it was given. Throws if they differ. */
export async function verifyThroughPort(
  { context, report, signal }: { readonly context: Context; readonly report: RunReport; readonly signal: AbortSignal },
  destination: Destination,
  options: BackOptions,
  { state, zxid }: HandedOver,
): Promise<void> {
  const access = accessTo(context, destination, options);
  try {
    const result = await compareThroughPort(state, zxid, { access, terminal: context.terminal, signal, total: state.size });
    const { examples, ...counts } = result;
    for (const { subject, message } of examples) report.warn(`${subject}: ${message}`);
    if (result.differences > 0) throw new CliError(`${describePortComparison(result)} Keep the replicas' data directories`);
    report.event('verified-port', counts, describePortComparison(result));
  } catch (error) {
    if (!(error instanceof PortUnusable)) throw error;
    const message = `ZooKeeper's tree could not be compared with Grove's. ${error.message}`;
    if (options.allow?.includes('client-port') !== true) throw new CliError(message);
    report.warn(message);
  }
}
