import { setTimeout as sleep } from 'node:timers/promises';
import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import { counted, hexZxid, seconds } from '../wording';
import { assess } from '../check/assess';
import { surveyData } from '../check/data-survey';
import { PortCheck } from '../client-port/port-check';
import { whyVotersOmitted } from '../check/omitted-voters';
import { compare } from '../cluster/comparison';
import { downloadState } from '../cluster/download-state';
import type { ImportRun } from '../cluster/import-run';
import { reconcile } from '../cluster/reconcile';
import { holdsOtherEnsemble } from '../cluster/same-ensemble';
import { Selection } from '../source/selection';
import type { Source } from '../source/source';
import { Blockers } from './blockers';
import { ClientCheck, type Switched } from './client-check';
import { laggingEndpoints, unreachablePorts } from './cluster-checks';
import { Follower } from './follower';
import type { RunOptions } from './run-options';
import type { RunReport } from './run-report';
import { StopEvidence } from './stop-evidence';
import type { SwitchFence } from './switch-fence';
import { awaitStop, finishImport, watchForRestart, type SwitchDeps } from './switch-over';

const REPLICA_POLL_MS = 100;
const REPLICA_WAIT_MS = 5_000;

export interface MigrationDeps {
  readonly context: Context;
  readonly options: RunOptions;
  readonly source: Source;
  readonly state: ZooKeeperState;
  readonly run: ImportRun;
  readonly fence: SwitchFence;
  readonly isRehearsal: boolean;
  readonly report: RunReport;
  readonly signal: AbortSignal;
}

/** The steps of `grove migrate run` and `rehearse` after ZooKeeper's state has been loaded. */
export class Migration {
  readonly follower: Follower;
  readonly evidence: StopEvidence;
  readonly blockers: Blockers;
  private readonly selection: Selection;
  /** Null unless a running ZooKeeper is to be verified. */
  private readonly portCheck: PortCheck | null;
  /** Null until `check`. */
  private clients: ClientCheck | null = null;
  /** The number of znodes that ZooKeeper has and that are not migrated. */
  private omittedZnodes = 0;
  /** The warnings about ZooKeeper's files that `check` reports. */
  private readonly earlierWarnings: readonly string[];

  constructor(readonly deps: MigrationDeps) {
    const { options, source, state, run, report, signal } = deps;
    this.earlierWarnings = state.warnings;
    this.blockers = new Blockers(options, report, deps.isRehearsal);
    this.selection = new Selection(state, options.dropSessions === true);
    this.follower = new Follower(state, this.selection, run, report, signal);
    this.evidence = new StopEvidence(source, state, options.skipPortCheck !== true);
    this.portCheck = options.verify === true && options.offline !== true ? new PortCheck(deps) : null;
  }

  /** Throws if the import or the switch is bound to fail. */
  async check(): Promise<void> {
    const { context, options, source, state, report, signal } = this.deps;
    const survey = await surveyData(this.selection, context.terminal, signal);
    this.omittedZnodes = state.znodeCount - survey.znodes;
    // The session of this check also makes an idle server open a log, by which its process is found.
    const portBlockers = (await this.portCheck?.blockers(this.selection)) ?? [];
    this.clients = await ClientCheck.start(this.deps, survey);
    const { findings } = await assess(source, state, survey, options.offline !== true);
    const blocked = this.blockers.among([...findings, ...(await this.deps.fence.assess(source)), ...(await this.clients.findings())]);
    const blockers = [...(blocked === null ? [] : [blocked]), ...portBlockers];
    if (blockers.length > 0) throw new OperatorError(blockers.join('. '));
    if (options.offline === true) await this.requireStopped();
    else await this.requireObservable();
    report.event('checked', this.counts(), `Checked ${this.summary()}. ZooKeeper is authoritative.`);
  }

  /** Sends whatever the cluster lacks, which is everything on the first run. */
  async importAll(): Promise<void> {
    const { context, options, run, report, signal } = this.deps;
    const startMs = performance.now();
    // The first batch fences earlier runs, so the cluster's state cannot change after the download.
    await this.follower.send([]);
    const { imports } = await downloadState(context, signal);
    if (options.allow?.includes('other-ensemble') !== true && holdsOtherEnsemble(this.selection, imports, 0))
      throw new OperatorError(
        "the cluster holds an unfinished import from another ensemble: it has none of these servers' znodes or sessions. Check --endpoints, or pass --allow other-ensemble to replace that import",
      );
    await reconcile(this.selection, imports, (change) => run.add(change), context.terminal, signal);
    await this.follower.send([]);
    const elapsedMs = Math.round(performance.now() - startMs);
    report.event(
      'imported',
      { ...this.counts(), changes: run.changeCount, elapsedMs },
      `Imported ${this.summary()} in ${seconds(elapsedMs / 1000)} (${counted(run.changeCount, 'change')} sent). ZooKeeper is authoritative.`,
    );
  }

  /** Compares the cluster with the state that has been sent. Following pauses meanwhile, so the comparison is exact. */
  async verify(): Promise<void> {
    const { context, report, signal } = this.deps;
    await this.follower.catchUp();
    const { imports } = await downloadState(context, signal);
    const { differences, examples } = await compare(this.selection, imports, context.terminal, signal);
    for (const { subject, message } of examples) report.warn(`${subject}: ${message}`);
    if (differences > 0)
      throw new OperatorError(`the verification found ${counted(differences, 'difference')} between ZooKeeper and the cluster`);
    // The comparison through the port follows the logs further.
    const [counts, summary] = [this.counts(), this.summary()];
    await this.portCheck?.compare(imports, () => this.follower.catchUp().then(() => this.selection));
    report.event('verified', counts, `Verified ${summary}: no differences. ZooKeeper is authoritative.`);
  }

  /** Moves the authority to Grove. Nothing in this step takes time that grows with the tree. */
  async switchOver(): Promise<Switched> {
    const { options, state, report } = this.deps;
    const instructedMs = performance.now();
    if (options.offline !== true || options.fence === true) report.stage = 'stopping';
    await this.deps.fence.place(this.deps.source);
    if (options.offline === true) await this.requireStopped();
    else {
      const action = options.stopCommand === undefined ? 'Stop every server now' : 'Running --stop-command';
      report.event(
        'awaiting-stop',
        {},
        `Waiting for ZooKeeper to stop. ${action}. ZooKeeper is authoritative until the switch is reported.`,
      );
      await awaitStop(this.switchDeps(), options.stopCommand, options.stopTimeout * 1000);
    }
    const stoppedMs = performance.now();
    report.event('stopped', {}, 'ZooKeeper is stopped. Do not start it: Grove is about to take over.');
    const { lastTransactionMs } = this.follower;
    const finishedZxid = await finishImport(this.switchDeps());
    const switchMs = Math.round(performance.now() - stoppedMs);
    const pauseMs = Math.round(performance.now() - Math.max(instructedMs, lastTransactionMs));
    const { znodes, sessions } = this.counts();
    const pause =
      options.offline === true ? '' : ` Writes paused for about ${pauseMs} ms, of which ${switchMs} ms after ZooKeeper had stopped.`;
    report.event(
      'finished',
      { znodes, sessions, sourceZxid: state.lastZxid, finishedZxid, switchMs, pauseMs },
      `Switched: Grove is authoritative, with ${this.summary()}. New zxids continue above ${hexZxid(finishedZxid)}.${pause}${report.isFenced ? '' : ' Never start ZooKeeper on these files again.'}`,
    );
    for (const warning of state.warnings) if (!this.earlierWarnings.includes(warning)) report.warn(warning);
    return { stoppedMs, finishedZxid };
  }

  /** Watches the replicas' ports, ZooKeeper and the returning sessions at the same time. */
  async confirmSwitch(switched: Switched): Promise<void> {
    const failed = new AbortController();
    const servers = this.confirmPorts().then(() => this.watchRestart());
    servers.catch(() => failed.abort());
    for (const result of await Promise.allSettled([servers, this.clients?.confirmSessions(switched, failed.signal)]))
      if (result.status === 'rejected') throw result.reason;
  }

  /** Throws if a replica has taken over but does not listen for ZooKeeper's clients. */
  private async confirmPorts(): Promise<void> {
    const { context, report, signal } = this.deps;
    const problems = await this.untilEmpty(() => unreachablePorts(context, signal));
    for (const { isFatal, message } of problems) if (!isFatal) report.warn(message);
    const reasons = problems.filter(({ isFatal }) => isFatal).map(({ message }) => message);
    if (reasons.length > 0) throw new OperatorError(`ZooKeeper's clients cannot reach every replica. ${reasons.join('. ')}`);
  }

  private async watchRestart(): Promise<void> {
    const { context, options, report } = this.deps;
    context.terminal.progress('checking that ZooKeeper stays stopped; Ctrl-C exits …');
    const sign = await watchForRestart(this.switchDeps(), options.watchRestart * 1000);
    if (sign === null) return;
    report.event('zookeeper-restarted', { message: sign }, null);
    throw new OperatorError(
      `ZOOKEEPER IS RUNNING AGAIN: ${sign}. Stop it now and disable its restart. Writes that it accepts are not in Grove, and its clients do not see Grove's locks`,
    );
  }

  private switchDeps(): SwitchDeps {
    return { ...this.deps, evidence: this.evidence, follower: this.follower, whyIncomplete: () => this.whyIncomplete() };
  }

  async catchUpEverywhere(): Promise<void> {
    await this.follower.catchUp();
    await this.follower.followUntil(this.awaitReplicas());
    await this.follower.catchUp();
  }

  private whyIncomplete(): string | null {
    const { state, options } = this.deps;
    if (options.force === true) return null;
    const allowsOmission = options.allow?.includes('omitted-voters') === true;
    return state.whyUnproven() ?? (allowsOmission ? null : whyVotersOmitted(state));
  }

  private async requireStopped(): Promise<void> {
    const observed = await this.evidence.observe();
    if (observed.state === 'running')
      throw new OperatorError(
        `ZooKeeper is still running: ${observed.reason}. Stop it, or omit --offline. If the files are copies or another program has that port, pass --skip-port-check`,
      );
    if (observed.state === 'unknown')
      throw new OperatorError(`cannot confirm that ZooKeeper is stopped: ${observed.reason}. If it is, pass --skip-port-check`);
  }

  private async requireObservable(): Promise<void> {
    const reason = await this.evidence.whyUnobservable();
    if (reason !== null)
      throw new OperatorError(
        `a stop of ZooKeeper could not be confirmed: ${reason}. Correct that, or pass --skip-port-check and --stop-command`,
      );
    if (this.deps.options.skipPortCheck === true && (await this.evidence.observe()).state === 'stopped')
      this.deps.report.warn(
        "ZooKeeper's process is not visible and its ports are not checked, so only the exit code of --stop-command will show that it has stopped. That command must fail unless every server has exited",
      );
    if (this.deps.options.skipPortCheck !== true && (await this.evidence.observePorts()).state === 'stopped')
      this.deps.report.warn(
        'ZooKeeper already appears to be stopped. If it is running, its ports cannot be seen from its files; do not switch',
      );
  }

  /** Runs just before ZooKeeper is stopped, because a failure after that is an outage. */
  async whyNotSwitchable(): Promise<string | null> {
    const { source, state, fence } = this.deps;
    const unobservable = await this.evidence.whyUnobservable();
    if (unobservable !== null) return unobservable;
    // The replicas may have been restarted with other settings since the check.
    const blocked = this.blockers.among([...(await fence.assess(source)), ...((await this.clients?.findings()) ?? [])]);
    if (blocked !== null) return blocked;
    const servedZxid = Math.max(0, ...(await this.evidence.servedZxids()).map((zxid) => zxid ?? 0));
    await this.follower.catchUp();
    await this.follower.send([]);
    if (servedZxid > state.zxidBound)
      return `ZooKeeper serves zxid ${hexZxid(servedZxid)}, but the files end at ${hexZxid(state.lastZxid)}; list the servers' own directories instead of copies`;
    return this.whyIncomplete();
  }

  private async awaitReplicas(): Promise<void> {
    const { context, report, signal } = this.deps;
    const { clusterZxid } = this.follower;
    const lagging = await this.untilEmpty(() => laggingEndpoints(context, clusterZxid, signal));
    if (lagging.length > 0) report.warn(`these replicas are down or behind, so they cannot take clients yet: ${lagging.join(', ')}`);
  }

  /** Polls until `list` returns nothing or the replicas have had enough time. Returns the last result. */
  private async untilEmpty<T>(list: () => Promise<T[]>): Promise<T[]> {
    const endMs = performance.now() + REPLICA_WAIT_MS;
    for (;;) {
      const found = await list();
      if (found.length === 0 || performance.now() >= endMs) return found;
      await sleep(REPLICA_POLL_MS, undefined, { signal: this.deps.signal });
    }
  }

  counts(): { readonly znodes: number; readonly sessions: number; readonly zxid: number } {
    const { znodeCount, lastZxid } = this.deps.state;
    return { znodes: znodeCount - this.omittedZnodes, sessions: this.selection.sessions().length, zxid: lastZxid };
  }

  summary(): string {
    const { znodes, sessions, zxid } = this.counts();
    return `${counted(znodes, 'znode')} and ${counted(sessions, 'session')} up to ZooKeeper's zxid ${hexZxid(zxid)}`;
  }
}
