import { setTimeout as sleep } from 'node:timers/promises';
import type { Traffic } from '@grove/typescript';
import { identityRates, roundedRate, trafficRates, type IdentityRate, type Rate, type ProbedReplica } from '@grove/diagnosis';
import type { Context } from '../../client/context';
import { CLIENT_NAME_HEADING, clientNameCell } from '../../diagnostics/client-name-column';
import { probeFailureOf, probeOptions } from '../../diagnostics/probe';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { callProbed } from '../../diagnostics/replica-calls';
import { replicaLabel } from '../../diagnostics/replica-label';
import { CliError, usageError } from '../../errors/cli-error';
import { json, table } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';
import { dateAndTime } from '../../output/times';
import { requireSuperuser } from './check';

/**
 * Number of entries requested from each replica. This is more than the number of entries shown, because a path can rank low on each replica
 * but high in the cluster-wide total.
 */
const ROWS_PER_REPLICA = 100;

const INTERVAL_SECONDS = 2;

export interface TopOptions {
  readonly count: number;
  readonly watch?: boolean;
  /** In seconds. */
  readonly interval?: number;
}

interface Sample {
  readonly reports: readonly { readonly replica: number | null; readonly traffic: Traffic }[];
  readonly missing: readonly { readonly label: string; readonly reason: string }[];
}

/** Prints the busiest clients and paths, and the identities that are limited or have the most sessions. */
export async function top(context: Context, options: TopOptions): Promise<void> {
  const { terminal } = context;
  if (options.watch === true) {
    const stop = new AbortController();
    await Promise.race([watchTraffic(context, options, stop.signal), terminal.interrupted]).finally(() => stop.abort());
    return;
  }
  if (options.interval !== undefined) throw usageError('--interval requires --watch');
  const sample = await unlessInterrupted(terminal, collectTraffic(context));
  if (sample.reports.length === 0) throw new CliError(noTraffic(sample));
  printSample(context, sample, options.count, json);
}

/** Prints samples until `signal` is aborted. An unreachable cluster is an error only for the first sample. */
async function watchTraffic(context: Context, { count, interval = INTERVAL_SECONDS }: TopOptions, signal: AbortSignal): Promise<void> {
  const { terminal } = context;
  for (let isFirst = true; ; isFirst = false) {
    const sample = await collectTraffic(context);
    if (signal.aborted) return;
    if (isFirst && sample.reports.length === 0) throw new CliError(noTraffic(sample));
    const now = new Date();
    if (context.output === 'table') {
      terminal.clear();
      if (terminal.isInteractive) terminal.out(`${dateAndTime(now.getTime())}, every ${interval} s; press Ctrl-C to stop\n`);
      else terminal.out(`${isFirst ? '' : '\n'}${now.toISOString()}\n`);
    }
    if (sample.reports.length === 0) terminal.note(`grove: ${noTraffic(sample)}; retrying`);
    else printSample(context, sample, count, (fields) => `${JSON.stringify({ time: now.toISOString(), ...fields })}\n`);
    await terminal.drained();
    await sleep(interval * 1_000, undefined, { signal });
  }
}

function noTraffic({ missing }: Sample): string {
  return `could not get traffic statistics from any replica: ${missing.map(({ label, reason }) => `${label} (${reason})`).join(', ')}`;
}

function printSample(context: Context, { reports, missing }: Sample, count: number, toJson: (fields: object) => string): void {
  const { terminal, output } = context;
  const { total, clients, paths } = trafficRates(reports);
  const shown = { clients: clients.slice(0, count), paths: paths.slice(0, count) };
  const identities = identityRates(reports).slice(0, count);
  if (output === 'json') {
    terminal.out(
      toJson({
        all: total === null ? null : rateFields(total),
        clients: shown.clients.map(clientJson),
        paths: shown.paths.map(pathJson),
        identities: identities.map(identityJson),
      }),
    );
  } else {
    terminal.out(`${roundedRate(total?.reads ?? 0)} reads/s and ${roundedRate(total?.writes ?? 0)} writes/s\n\n`);
    const client = (rate: Rate): string[] => [
      rate.name || '-',
      ...clientNameCell(context, rate.clientName),
      String(rate.replica ?? '-'),
      ...columns(rate),
      sessionsText(rate.sessions),
    ];
    const headings = ['CLIENT', ...clientNameCell(context, CLIENT_NAME_HEADING), 'REPLICA', ...COLUMNS, 'SESSIONS'];
    terminal.out(table([headings, ...shown.clients.map(client)]));
    terminal.out('\n');
    terminal.out(table([['PATH', ...COLUMNS], ...shown.paths.map((rate) => [rate.name, ...columns(rate)])]));
    const identity = (rate: IdentityRate): string[] => [
      rate.name,
      String(rate.sessions),
      roundedRate(rate.delayed),
      roundedRate(rate.rejected),
    ];
    if (identities.length > 0) {
      terminal.out('\n');
      terminal.out(table([['IDENTITY', 'SESSIONS', 'DELAYED/S', 'REJECTED/S'], ...identities.map(identity)]));
    }
  }
  if (reports.some(({ traffic }) => traffic.partial === true))
    terminal.note('grove: you are not a superuser, so this covers only the clients of your own identity, and the paths that you may read');
  for (const { label, reason } of missing) terminal.note(`grove: ${label}: ${reason}; its traffic is not included`);
}

async function collectTraffic(context: Context): Promise<Sample> {
  const probed = await probeAllReplicas(context, 'status');
  const reports: { replica: number | null; traffic: Traffic }[] = [];
  const missing: ProbedReplica[] = [];
  await Promise.all(
    probed.map(async (each) => {
      try {
        if (each.status === null) missing.push(each);
        else
          reports.push({
            replica: each.replica,
            traffic: await callProbed(each, (calls) => calls.listTraffic(ROWS_PER_REPLICA, probeOptions(context))),
          });
      } catch (error) {
        missing.push({ ...each, silence: probeFailureOf(context, error) });
      }
    }),
  );
  if (reports.length === 0) requireSuperuser(context, missing);
  return { reports, missing: missing.map((each) => ({ label: replicaLabel(each), reason: each.silence?.reason ?? 'no response' })) };
}

const COLUMNS = ['READS/S', 'WRITES/S', 'KB/S'];

function columns({ reads, writes, bytes }: Rate): string[] {
  return [roundedRate(reads), roundedRate(writes), roundedRate(bytes / 1_000)];
}

function sessionsText(ids: readonly number[]): string {
  return ids.length === 0 ? '-' : `${ids.slice(0, 3).join(' ')}${ids.length > 3 ? ' …' : ''}`;
}

function exact(value: number): number {
  return Number(value.toFixed(2));
}

function identityJson({ name, sessions, delayed, rejected }: IdentityRate): unknown {
  return { identity: name, sessions, delayedPerSecond: exact(delayed), rejectedPerSecond: exact(rejected) };
}

function rateFields({ reads, writes, bytes }: Rate): Readonly<Record<string, number>> {
  return { readsPerSecond: exact(reads), writesPerSecond: exact(writes), requestBytesPerSecond: exact(bytes) };
}

function clientJson(rate: Rate): unknown {
  return {
    address: rate.name || null,
    replica: rate.replica,
    ...rateFields(rate),
    sessions: rate.sessions,
    clientName: rate.clientName ?? null,
  };
}

function pathJson(rate: Rate): unknown {
  return { path: rate.name, ...rateFields(rate) };
}
