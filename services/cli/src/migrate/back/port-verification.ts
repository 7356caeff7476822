import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { portAccessOf } from '../client-port/port-access';
import type { PortOptions } from '../client-port/port-access';
import { compareThroughPort, describePortComparison } from '../client-port/port-comparison';
import { PortUnusable } from '../client-port/port-session';
import type { RunReport } from '../run/run-report';
import type { Destination } from './destination';
import type { HandedOver } from './handover';

/** Compares what ZooKeeper's clients read with the state that it was given. Throws if they differ. */
export async function verifyThroughPort(
  { context, report, signal }: { readonly context: Context; readonly report: RunReport; readonly signal: AbortSignal },
  { source, listings }: Destination,
  options: PortOptions,
  { state, zxid }: HandedOver,
): Promise<void> {
  const access = portAccessOf(context, source, { membership: source.membership, servers: listings }, options);
  try {
    const result = await compareThroughPort(state, zxid, { access, terminal: context.terminal, signal, total: state.size });
    const { examples, ...counts } = result;
    for (const { subject, message } of examples) report.warn(`${subject}: ${message}`);
    if (result.differences > 0) throw new CliError(`${describePortComparison(result)} Keep the replicas' data directories`);
    report.event('verified-port', counts, describePortComparison(result));
  } catch (error) {
    if (!(error instanceof PortUnusable)) throw error;
    report.warn(`ZooKeeper's tree was not compared with Grove's. ${error.message}`);
  }
}
