import type { Traffic } from '@grove/client';
import { roundedRate, trafficRates, type Rate } from '@grove/diagnosis';
import { unlessInterrupted } from '../client/context';
import type { Context } from '../client/context';
import { probeOptions } from '../diagnostics/probe';
import { probeAllReplicas } from '../diagnostics/probe-replicas';
import { callProbed } from '../diagnostics/replica-calls';
import { replicaLabel } from '../diagnostics/replica-label';
import { CliError } from '../errors/cli-error';
import { json, table } from '../output/format';
import { requireSuperuser } from './check';

/**
 * Number of entries requested from each replica. This is more than the number of entries shown, because a path can rank low on each replica
 * but high in the cluster-wide total.
 */
const ROWS_PER_REPLICA = 100;

/** Prints the busiest clients and paths. */
export async function top(context: Context, { count }: { readonly count: number }): Promise<void> {
  const { terminal } = context;
  const { reports: told, missing } = await unlessInterrupted(terminal, collectTraffic(context));
  const { total, clients, paths } = trafficRates(told);
  const shown = { clients: clients.slice(0, count), paths: paths.slice(0, count) };
  if (context.output === 'json') {
    terminal.out(
      json({ all: total === null ? null : rateFields(total), clients: shown.clients.map(clientJson), paths: shown.paths.map(pathJson) }),
    );
  } else {
    terminal.out(`${roundedRate(total?.reads ?? 0)} reads/s and ${roundedRate(total?.writes ?? 0)} writes/s\n\n`);
    const client = (rate: Rate): string[] => [rate.name || '-', String(rate.replica ?? '-'), ...columns(rate), sessionsText(rate.sessions)];
    terminal.out(table([['CLIENT', 'REPLICA', ...COLUMNS, 'SESSIONS'], ...shown.clients.map(client)]));
    terminal.out('\n');
    terminal.out(table([['PATH', ...COLUMNS], ...shown.paths.map((rate) => [rate.name, ...columns(rate)])]));
  }
  for (const { label, reason } of missing) terminal.note(`grove: ${label}: ${reason}; its traffic is not included`);
}

async function collectTraffic(context: Context): Promise<{
  readonly reports: readonly { readonly replica: number | null; readonly traffic: Traffic }[];
  readonly missing: readonly { readonly label: string; readonly reason: string }[];
}> {
  const probed = await probeAllReplicas(context);
  requireSuperuser(probed);
  const reports: { replica: number | null; traffic: Traffic }[] = [];
  const missing: { label: string; reason: string }[] = [];
  await Promise.all(
    probed.map(async (each) => {
      const { replica, examination, silence } = each;
      const label = replicaLabel(each);
      if (examination === null) {
        missing.push({ label, reason: silence?.reason ?? 'no response' });
        return;
      }
      try {
        reports.push({ replica, traffic: await callProbed(each, (calls) => calls.listTraffic(ROWS_PER_REPLICA, probeOptions(context))) });
      } catch (error) {
        missing.push({ label, reason: error instanceof Error ? error.message : String(error) });
      }
    }),
  );
  if (reports.length === 0)
    throw new CliError(
      `could not get traffic statistics from any replica: ${missing.map(({ label, reason }) => `${label} (${reason})`).join(', ')}`,
    );
  return { reports, missing };
}

const COLUMNS = ['READS/S', 'WRITES/S', 'KB/S'];

function columns({ reads, writes, bytes }: Rate): string[] {
  return [roundedRate(reads), roundedRate(writes), roundedRate(bytes / 1_000)];
}

function sessionsText(ids: readonly number[]): string {
  return ids.length === 0 ? '-' : `${ids.slice(0, 3).join(' ')}${ids.length > 3 ? ' …' : ''}`;
}

function rateFields({ reads, writes, bytes }: Rate): Readonly<Record<string, number>> {
  const exact = (value: number): number => Number(value.toFixed(2));
  return { readsPerSecond: exact(reads), writesPerSecond: exact(writes), requestBytesPerSecond: exact(bytes) };
}

function clientJson(rate: Rate): unknown {
  return { address: rate.name || null, replica: rate.replica, ...rateFields(rate), sessions: rate.sessions };
}

function pathJson(rate: Rate): unknown {
  return { path: rate.name, ...rateFields(rate) };
}
