import { setTimeout as sleep } from 'node:timers/promises';
import type { ZooKeeperState } from '../../zookeeper-state';
import { OperatorError, messageOf } from '../../operator-error';
import type { ImportRun } from '../cluster/import-run';
import type { Follower } from './follower';
import { runOperatorCommand } from './operator-command';
import type { RunReport } from './run-report';
import type { StopEvidence } from './stop-evidence';

const STOP_POLL_MS = 25;
/** A longer wait for the stop is explained, because the clients may already be without service. */
const STOP_EXPLAINED_AFTER_MS = 3_000;
const RESTART_POLL_MS = 500;

export interface SwitchDeps {
  readonly state: Pick<ZooKeeperState, 'finalRead' | 'changedSinceFinalRead' | 'lastZxid'>;
  readonly evidence: Pick<StopEvidence, 'observe' | 'observePorts' | 'observeAfterSwitch' | 'observeRestart'>;
  readonly follower: Pick<Follower, 'followUntil' | 'send'>;
  readonly run: Pick<ImportRun, 'finish'>;
  /** Returns the reason why the servers, as last read, may lack acknowledged writes. */
  readonly whyIncomplete: () => string | null;
  readonly report: RunReport;
  readonly signal: AbortSignal;
}

/** Runs the stop command, if there is one, and follows ZooKeeper until there is evidence that it has stopped. */
export async function awaitStop(
  { evidence, follower, report, signal }: SwitchDeps,
  command: string | undefined,
  timeoutMs: number,
): Promise<void> {
  const ended = new AbortController();
  let waitingFor = command === undefined ? 'its servers have not responded' : '--stop-command has not exited';
  const confirm = async (): Promise<void> => {
    if (command !== undefined) await runOperatorCommand('--stop-command', command, ended.signal);
    for (let observed = await evidence.observe(); observed.state !== 'stopped'; observed = await evidence.observe()) {
      waitingFor = observed.reason;
      await sleep(STOP_POLL_MS, undefined, { signal: ended.signal });
    }
  };
  const deadline = sleep(timeoutMs, undefined, { signal: ended.signal }).then(() => {
    throw new OperatorError(`ZooKeeper was not confirmed as stopped within --stop-timeout: ${waitingFor}`);
  });
  const explanation = setTimeout(() => report.warn(`still waiting for ZooKeeper to stop: ${waitingFor}`), STOP_EXPLAINED_AFTER_MS);
  try {
    signal.throwIfAborted();
    await follower.followUntil(Promise.race([confirm(), deadline]));
  } finally {
    clearTimeout(explanation);
    deadline.catch(() => undefined);
    ended.abort();
  }
}

/** Sends the last changes of a stopped ZooKeeper, confirms that it stayed stopped, and finishes the import. Returns the finish's zxid. */
export async function finishImport({ state, evidence, follower, run, whyIncomplete, report, signal }: SwitchDeps): Promise<number> {
  await follower.send(await state.finalRead(signal));
  const incomplete = whyIncomplete();
  if (incomplete !== null) throw new OperatorError(incomplete);
  // A fenced server that a supervisor restarts binds its client port for a moment, but cannot load its data.
  const observed = report.isFenced ? evidence.observeAfterSwitch() : evidence.observePorts();
  const [ports, changed] = await Promise.all([observed, state.changedSinceFinalRead(signal)]);
  if (ports.state === 'unknown') throw new OperatorError(`cannot confirm that ZooKeeper is still stopped: ${ports.reason}`);
  if (ports.state === 'running' || changed.length > 0) {
    const sign = ports.state === 'running' ? ports.reason : `the files of ${changed.join(', ')} changed during the final read`;
    throw new OperatorError(`ZooKeeper is running: ${sign}. Stop it in a way that keeps it from restarting`);
  }
  signal.throwIfAborted();
  report.stage = 'finishing';
  const zxid = await run.finish(state.lastZxid);
  report.stage = 'finished';
  return zxid;
}

/** Watches for `durationMs`, or until Ctrl-C. Returns the sign that ZooKeeper is running again, or null. */
export async function watchForRestart({ state, evidence, report, signal }: SwitchDeps, durationMs: number): Promise<string | null> {
  let blindBecause: string | null = null;
  const isInterrupted = (): boolean => signal.aborted;
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
    await sleep(Math.min(RESTART_POLL_MS, durationMs), undefined, { signal }).catch(() => undefined);
    if (isInterrupted()) return null;
    const observed = await evidence.observeRestart();
    if (observed.state === 'running') return observed.reason;
    if (observed.state === 'unknown') blindBecause = observed.reason;
    try {
      const changed = await state.changedSinceFinalRead(signal);
      if (changed.length > 0) return `the files of ${changed.join(', ')} have changed`;
    } catch (error) {
      blindBecause = messageOf(error);
    }
  }
  if (blindBecause !== null && !isInterrupted())
    report.warn(`check that ZooKeeper is still stopped, because watching it failed: ${blindBecause}`);
  return null;
}
