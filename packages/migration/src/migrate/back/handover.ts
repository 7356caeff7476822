import { createHash } from 'node:crypto';
import { setImmediate as nextTick, setTimeout as sleep } from 'node:timers/promises';
import { encodeSnapshot } from '../../writing/snapshot-encoder';
import { snapshotZxidFor } from '../../writing/directory-listing';
import type { Fence } from '../../writing/server-directories';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import { counted, hexZxid, megabytes, seconds } from '../wording';
import { Assessment, type Finding } from '../check/assessment';
import { downloadState } from '../cluster/download-state';
import { Superseded, type ImportRun } from '../cluster/import-run';
import type { RunReport } from '../run/run-report';
import { changeAll, listFences, newFence, removeFences } from '../source/fences';
import { assessState } from './assess-state';
import { ALLOWABLE_BACK_TOPICS } from '../topics';
import { supportedZnodes, type Capabilities } from './capabilities';
import type { Destination } from './destination';
import { ExportedState } from './exported-state';

const PORT_POLL_MS = 25;
/** The replicas release ZooKeeper's ports as soon as they apply the freeze. */
const PORT_WAIT_MS = 5_000;

export interface HandoverDeps {
  readonly context: Context;
  readonly clusterId: string;
  readonly allowed: readonly string[];
  /** True if an earlier return has been lost, and the operator wants the cluster's state written again. */
  readonly isRepeated: boolean;
  readonly destination: Destination;
  readonly capabilities: Capabilities;
  readonly run: ImportRun;
  readonly report: RunReport;
  readonly signal: AbortSignal;
}

/** The state that ZooKeeper has been given. */
export interface HandedOver {
  readonly state: ExportedState;
  readonly zxid: number;
}

/** Throws if the return would be unsafe or inexact. Changes nothing. `readMs` is how long the state took to download. */
export async function checkReturn(deps: HandoverDeps, state: ExportedState, readMs: number): Promise<void> {
  const { context, clusterId, allowed, destination, report, signal } = deps;
  const result = new Assessment();
  await destination.assess(context, clusterId, state.tree.imports, result, signal);
  const startMs = performance.now();
  await assessState(state, deps.capabilities, result, context.terminal, signal);
  const bytes = await writeSnapshot(deps, state, () => nextTick());
  const pauseMs = Math.round(readMs + performance.now() - startMs);
  const sessions = state.tree.imports.sessions();
  const shortestMs = sessions.reduce((min, { timeoutMs }) => Math.min(min, timeoutMs), Infinity);
  // The servers must also receive and load the snapshot, which takes about as long again.
  if (2 * pauseMs > shortestMs)
    result.find(
      'blocker',
      'pause',
      `The snapshot takes ${pauseMs} ms to prepare, and the shortest session timeout is ${shortestMs} ms, so clients may give up their sessions. Check that they recover`,
    );
  for (const finding of result.findings) report.finding(finding, allowed);
  requireNoBlockers(result.findings, allowed);
  report.event(
    'checked',
    { znodes: state.size, sessions: sessions.length, bytes, predictedPauseMs: pauseMs },
    `Checked ${counted(state.size, 'znode')} and ${counted(sessions.length, 'imported session')}. Writes will pause for about ${seconds(pauseMs / 1000)}, plus the time to copy ${megabytes(bytes)} to each server and to start ZooKeeper.`,
  );
}

/**
 * Moves the authority to ZooKeeper. The servers are fenced from before their first change until after the handover, so neither a crash at
 * any point nor a supervisor can make them serve early.
 */
export async function handOver(deps: HandoverDeps): Promise<HandedOver> {
  const { context, clusterId, allowed, destination, run, report, signal } = deps;
  const { source } = destination;
  const fence = newFence(clusterId);
  await fenceAndFreeze(deps, fence);
  report.event('frozen', {}, 'Grove has stopped accepting writes, and ZooKeeper is fenced.');

  const { tree, zxid: groveZxid } = await downloadState(context, signal);
  const state = new ExportedState(tree);
  const result = new Assessment();
  await assessState(state, deps.capabilities, result, context.terminal, signal);
  for (const finding of blockersAmong(result.findings, allowed)) report.finding(finding, allowed);
  requireNoBlockers(result.findings, allowed);
  const hash = createHash('sha256');
  await writeSnapshot(deps, state, (bytes, offset) => {
    hash.update(bytes);
    return changeAll(source, { type: 'upload', fence, offset, bytes });
  });
  await awaitFreePorts(deps);
  const zxid = snapshotZxidFor(groveZxid, destination.listings);
  await changeAll(source, { type: 'install', fence, zxid, sha256: hash.digest('hex') });
  report.event('written', { zxid }, `Wrote the snapshot at zxid ${hexZxid(zxid)} to ${counted(source.servers.length, 'server')}.`);

  signal.throwIfAborted();
  report.stage = 'handing-over';
  await run.step('handOver', zxid);
  report.stage = 'unfencing';
  return { state, zxid };
}

async function fenceAndFreeze({ destination: { source }, isRepeated, run, report }: HandoverDeps, fence: Fence): Promise<void> {
  await run.step('claim');
  await changeAll(source, { type: 'fence', fence });
  const earlier = (await listFences(source)).filter((placed) => placed.fence.name !== fence.name);
  report.stage = 'freezing';
  if (isRepeated) await run.finish(0);
  await run.step('freeze').catch(async (error: unknown) => {
    // The other run may have started ZooKeeper by now.
    if (error instanceof Superseded) await changeAll(source, { type: 'unfence', fence });
    throw error;
  });
  // Without its fence, an earlier run that is merely slow cannot install its snapshot over this run's.
  await removeFences(earlier);
}

/** Passes the pieces of the snapshot to `write`, one at a time. Returns the size. */
async function writeSnapshot(
  { context, capabilities, signal }: HandoverDeps,
  state: ExportedState,
  write: (bytes: Uint8Array, offset: number) => Promise<void>,
): Promise<number> {
  const progress = context.terminal.startProgress('preparing the snapshot:', { amount: megabytes });
  for (const piece of encodeSnapshot({ sessions: () => state.sessions(), znodes: () => supportedZnodes(state, capabilities) })) {
    signal.throwIfAborted();
    await write(piece, progress.done);
    progress.advance(piece.length);
  }
  progress.end();
  return progress.done;
}

/** A server that started before it was fenced would keep serving its old data. */
async function awaitFreePorts({ destination, signal }: HandoverDeps): Promise<void> {
  for (const endMs = performance.now() + PORT_WAIT_MS; ; await sleep(PORT_POLL_MS, undefined, { signal })) {
    const observed = await destination.evidence.observe();
    if (observed.state === 'stopped') return;
    if (performance.now() >= endMs)
      throw new OperatorError(
        `ZooKeeper's ports are not free: ${observed.reason}. Stop ZooKeeper if it is running, and any replica that has lost contact with the leader. If a proxy has the port, pass --skip-port-check`,
      );
  }
}

function blockersAmong(findings: readonly Finding[], allowed: readonly string[]): Finding[] {
  return findings.filter(({ severity, topic }) => severity === 'blocker' && !allowed.includes(topic));
}

function requireNoBlockers(findings: readonly Finding[], allowed: readonly string[]): void {
  const blockers = blockersAmong(findings, allowed);
  if (blockers.length === 0) return;
  const topics = [...new Set(blockers.map(({ topic }) => topic))];
  const overrides = topics.filter((topic) => ALLOWABLE_BACK_TOPICS.includes(topic)).map((topic) => `--allow ${topic}`);
  const alternative = overrides.length === 0 ? '' : `, or accept the consequences with ${overrides.join(' ')}`;
  throw new OperatorError(
    `cannot return to ZooKeeper; resolve ${counted(blockers.length, 'blocker')} (${topics.join(', ')})${alternative}`,
  );
}
