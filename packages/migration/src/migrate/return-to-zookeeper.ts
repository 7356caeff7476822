import type { Context } from './context';
import { OperatorError, messageOf } from '../operator-error';
import type { BackOptions } from './back/back-options';
import { capabilitiesOf } from './back/capabilities';
import { Destination } from './back/destination';
import { ExportedState } from './back/exported-state';
import { checkReturn, handOver, type HandoverDeps } from './back/handover';
import { accessTo, verifyThroughPort } from './back/port-verification';
import { whyNotReturnedTo } from './source/returned-files';
import { reportReturnedSessions } from './back/returned-sessions';
import { awaitStart } from './back/zookeeper-start';
import { downloadState } from './cluster/download-state';
import { identifyCluster } from './cluster/identity';
import { ImportRun, Superseded } from './cluster/import-run';
import { interruptibly } from './interruption';
import { Confirmation } from './run/confirmation';
import type { RunReport } from './run/run-report';
import { foreignFence, listFences, removeFences } from './source/fences';
import { listAll, loadState, withSource, type Source } from './source/source';
import { counted, hexZxid } from './wording';

interface BackDeps {
  readonly context: Context;
  readonly clusterId: string;
  readonly options: BackOptions;
  readonly run: ImportRun;
  readonly report: RunReport;
  readonly signal: AbortSignal;
}

const NOT_MIGRATED = 'this cluster has not replaced a ZooKeeper ensemble; check --endpoints, or copy its data with `grove export --to`';

/** Moves the state and the authority back to ZooKeeper. A failure before the handover cancels the return, so that Grove serves again. */
export async function returnToZooKeeper(
  unbound: Context,
  servers: readonly string[],
  options: BackOptions,
  report: RunReport,
): Promise<void> {
  const { clusterId, context } = await identifyCluster(unbound);
  try {
    await interruptibly(context.terminal, async (signal) => {
      if (options.cancel === true) return cancelOnRequest(context, report, signal);
      const run = new ImportRun(context, signal);
      const work = (source: Source): Promise<void> => goBack({ context, clusterId, options, run, report, signal }, source);
      await withSource(context, servers, { ...options, writes: options.dryRun !== true }, signal, work).finally(() => run.close());
    });
  } catch (error) {
    if (report.stage === 'freezing' && !(error instanceof Superseded))
      await cancel(context, report, new AbortController().signal).catch((failure: unknown) => {
        report.warn(`the return could not be cancelled: ${messageOf(failure)}`);
      });
    throw error;
  }
}

async function goBack(deps: BackDeps, source: Source): Promise<void> {
  const { options, report, signal } = deps;
  const destination = await Destination.open(source, options.skipPortCheck !== true, signal);
  const handoverDeps = await checkCluster(deps, destination);
  if (options.dryRun === true) return;
  if (handoverDeps !== null) await awaitInstruction(deps);
  const instructedMs = performance.now();
  const handedOver = handoverDeps === null ? null : await handOver(handoverDeps);
  const before = await listAll(source, signal);
  const unfencedMs = performance.now();
  await unfence(deps, source);

  const action = options.startCommand === undefined ? 'Start every server now' : 'Running --start-command';
  report.event('awaiting-start', {}, `ZooKeeper is authoritative, and is not fenced. ${action}.`);
  await awaitStart(
    destination,
    accessTo(deps.context, destination, options),
    before,
    options.startCommand,
    options.startTimeout * 1000,
    signal,
  );
  report.stage = 'returned';
  if (handedOver === null) {
    report.event('returned', {}, 'Returned: ZooKeeper is authoritative, and serves clients.');
    return verifyThroughPort(deps, destination, options, null, await loadState(deps.context, source, true, signal));
  }
  const { state, zxid } = handedOver;
  const startedMs = performance.now();
  const pauseMs = Math.round(startedMs - instructedMs);
  const sessions = state.tree.imports.sessions();
  report.event(
    'returned',
    { znodes: state.size, sessions: sessions.length, zxid, pauseMs },
    `Returned: ZooKeeper is authoritative, with ${counted(state.size, 'znode')} and ${counted(sessions.length, 'imported session')}. New zxids continue above ${hexZxid(zxid)}. Writes paused for about ${pauseMs} ms.`,
  );
  const files = await loadState(deps.context, source, true, signal);
  await verifyThroughPort(deps, destination, options, handedOver, files);
  await reportReturnedSessions(deps, files, sessions, { unfencedMs, startedMs }, options.watchSessions * 1000);
}

/** Returns null if ZooKeeper already has the state. The downloaded state is released, because the handover reads it again. */
async function checkCluster(deps: BackDeps, destination: Destination): Promise<HandoverDeps | null> {
  const { context, options, report, signal } = deps;
  const allowed = options.allow ?? [];
  const startMs = performance.now();
  const { tree, imports } = await downloadState(context, signal);
  const readMs = performance.now() - startMs;
  if (imports.phase === 'none') throw new OperatorError(NOT_MIGRATED);
  const lost = whyNotReturnedTo(destination.listings, imports.phase === 'importing' ? imports.lastSourceZxid : 0);
  if (lost !== null && !allowed.includes('lost-return'))
    throw new OperatorError(
      `${lost}. If that ensemble is gone for good, --allow lost-return writes Grove's state again, without any later write of ZooKeeper`,
    );
  if (imports.phase === 'importing' && lost === null) {
    report.stage = 'unfencing';
    report.event('resumed', {}, 'ZooKeeper is already authoritative, so it only needs to be unfenced and started.');
    return null;
  }
  if (lost !== null)
    report.warn('keep the ensemble of the earlier return stopped. Its later writes are lost, also if they are in these files');
  else report.stage = imports.phase === 'finished' ? 'serving' : 'frozen';
  if (imports.phase === 'exporting')
    report.event('resumed', {}, 'Resuming an earlier run, which has frozen Grove. Neither system accepts writes.');
  if (!allowed.includes('client-port') && accessTo(context, destination, options).addresses.length === 0)
    throw new OperatorError(
      'ZooKeeper has no plaintext client port, through which its tree could be compared; pass the --to-tls options, or --allow client-port',
    );
  const capabilities = await capabilitiesOf(context, destination.source, signal);
  const handoverDeps = { ...deps, destination, capabilities, allowed, isRepeated: lost !== null };
  await checkReturn(handoverDeps, new ExportedState(tree), readMs);
  return handoverDeps;
}

async function awaitInstruction({ context, options, report, signal }: BackDeps): Promise<void> {
  const prompt = options.switchWhenReady === true ? '' : '\nType "switch" and press Enter to return to ZooKeeper.';
  report.event('ready', {}, `Ready to return.${prompt}`);
  if (options.switchWhenReady === true) return;
  const confirmation = new Confirmation(context.terminal, (reason) => report.warn(`not switching: ${reason}`));
  const isConfirmed = await Promise.race([confirmation.next(), context.terminal.interrupted]);
  signal.throwIfAborted();
  if (isConfirmed !== true)
    throw new OperatorError('standard input ended without the line "switch"; in a script, use --switch-when-ready with --start-command');
}

async function unfence({ clusterId, run, report }: BackDeps, source: Source): Promise<void> {
  const placed = await listFences(source);
  const foreign = foreignFence(placed, clusterId);
  if (foreign !== null) throw new OperatorError(`${foreign}; check --endpoints`);
  await run.commit();
  await removeFences(placed);
  report.stage = 'starting-zookeeper';
}

async function cancelOnRequest(context: Context, report: RunReport, signal: AbortSignal): Promise<void> {
  const { phase } = (await downloadState(context, signal)).imports;
  if (phase === 'none') throw new OperatorError(NOT_MIGRATED);
  if (phase !== 'importing') return cancel(context, report, signal);
  report.stage = 'unfencing';
  throw new OperatorError('it is too late to cancel; to switch to Grove again, use `grove migrate run`');
}

/** Takes over from any run in progress, whose freeze or handover can then no longer be applied. */
async function cancel(context: Context, report: RunReport, signal: AbortSignal): Promise<void> {
  const run = new ImportRun(context, signal);
  report.stage = 'handing-over';
  try {
    await run.step('claim');
    await run.step('cancel');
  } finally {
    run.close();
  }
  report.stage = 'serving';
  report.event('cancelled', {}, 'The return is cancelled, and Grove accepts writes.');
}
