import { locationText } from '@grove/backup/continuous/storage/location';
import type { BackupFeedApi } from '@grove/engine';
import type { BackupMetrics, Logger } from '../telemetry';
import type { BackupSettings } from '../configuration/backup-settings';
import { SupervisedChild } from '../process/supervised-child';
import { NO_FAST_API_CALLS } from '../process/v8-flags';
import { version } from '../version';
import { FeedSource, within } from './feed-source';
import { LogRetainer, RETAINER_POLL_MS } from './log-retainer';
import type { ShipperCommand, ShipperEvent, ShipperSettings } from './shipper-protocol';

/** How long startup waits for the shipper to validate the public keys. */
const VALIDATION_MS = 30_000;
const RESTART_MS = 2_000;
const FLUSH_MS_MAX = 4_000;
/** While failures continue, one is logged per this interval. */
const FAILURE_LOG_MS = 60_000;
const HEAP_MEGABYTES = 256;

/** The leader's view of the continuous backup. */
export interface BackupHealth {
  /** Infinity if the leader knows of no complete backup. */
  readonly ageMs: number;
  readonly leaderForMs: number;
  /** True if an attempt has failed since this replica became the leader. */
  readonly hasFailed: boolean;
}

/** Runs the shipper of the continuous backup in a child process, and restarts it if it exits. No failure of it affects the replica. */
export class BackupSupervisor {
  private feed: BackupFeedApi | undefined;
  private child: SupervisedChild<ShipperCommand> | null = null;
  private onStarted: (problem: string | null) => void = () => undefined;
  private readonly poller = setInterval(() => this.poll(), RETAINER_POLL_MS).unref();
  private readonly retainer: LogRetainer;
  /** The backup contains every write that was acknowledged before this monotonic time. */
  private completeMs = -Infinity;
  /** The last monotonic time at which this replica was seen not to be the leader. */
  private notLeaderMs = performance.now();
  private failedMs = -Infinity;
  private failureLoggedMs = -Infinity;
  private isFailing = false;
  private isStopping = false;

  private constructor(
    private readonly settings: ShipperSettings,
    private readonly program: string,
    private readonly metrics: BackupMetrics,
    private readonly logger: Logger,
  ) {
    this.retainer = new LogRetainer(settings.intervalMs);
    metrics.reportAge(() => this.ageMs());
  }

  /** Returns null if continuous backup is disabled. Throws if a public key is invalid. Does not contact the storage. */
  static async start(
    { location, warnings, ...settings }: BackupSettings,
    program: string,
    metrics: BackupMetrics,
    logger: Logger,
  ): Promise<BackupSupervisor | null> {
    if (location === null) return null;
    for (const warning of warnings) logger.log('warn', warning);
    const supervisor = new BackupSupervisor({ ...settings, location, version }, program, metrics, logger);
    const isEncrypted = settings.recipients.length > 0;
    supervisor.spawn();
    const problem = isEncrypted ? await within<string | null>(VALIDATION_MS, (done) => (supervisor.onStarted = done)) : null;
    if (problem !== null) {
      await supervisor.stop(0);
      throw new Error(problem);
    }
    logger.log('info', 'continuous backup is enabled', { url: locationText(location), encrypted: isEncrypted });
    return supervisor;
  }

  /** Called after the engine has started. */
  attach(feed: BackupFeedApi | undefined): void {
    this.feed = feed;
    this.poll();
  }

  /** Stores the last writes, for at most `limitMs`, and ends the shipper. */
  async stop(limitMs: number): Promise<void> {
    const { child } = this;
    this.isStopping = true;
    clearInterval(this.poller);
    if (child === null) return;
    child.send({ type: 'stop' });
    const isFlushed = await within<true>(Math.max(0, Math.min(limitMs, FLUSH_MS_MAX)), (done) => void child.ended.then(() => done(true)));
    if (isFlushed === null && this.feed !== undefined)
      this.logger.log('warn', 'the continuous backup did not finish before the shutdown; the next leader continues it');
    child.kill();
  }

  /** Returns null unless this replica is the leader. */
  health(): BackupHealth | null {
    const ageMs = this.ageMs();
    return ageMs === null
      ? null
      : { ageMs, leaderForMs: performance.now() - this.notLeaderMs, hasFailed: this.failedMs > this.notLeaderMs };
  }

  /** Returns Infinity if the leader knows of no complete backup, and null on other replicas. */
  private ageMs(): number | null {
    return (this.feed?.status()?.leaderTerm ?? 0) === 0 ? null : performance.now() - this.completeMs;
  }

  private poll(): void {
    const ageMs = this.ageMs();
    if (ageMs === null) this.notLeaderMs = performance.now();
    this.retainer.poll(this.feed, ageMs);
  }

  private spawn(): void {
    if (this.isStopping) return;
    const source = new FeedSource(() => this.feed);
    const onEnded = (reason: string): void => {
      this.child = null;
      void source.closeSnapshot();
      this.onStarted(null);
      if (this.isStopping) return;
      this.onFailure(`the backup process ended (${reason}); restarting it`);
      setTimeout(() => this.spawn(), RESTART_MS).unref();
    };
    try {
      const child = new SupervisedChild<ShipperCommand>(this.program, [], {
        execArgv: [NO_FAST_API_CALLS, `--max-old-space-size=${HEAP_MEGABYTES}`, '--max-semi-space-size=2', '--no-warnings'],
      });
      child.logStderr(this.logger, 'the backup process');
      void child.ended.then(onEnded);
      this.child = child;
      child.process.on('message', (event: ShipperEvent) => child === this.child && this.onEvent(child, source, event));
      child.send({ type: 'start', settings: this.settings });
    } catch (error) {
      onEnded(String(error));
    }
  }

  private onEvent(child: SupervisedChild<ShipperCommand>, source: FeedSource, event: ShipperEvent): void {
    switch (event.type) {
      case 'started':
        this.onStarted(event.problem);
        break;
      case 'call':
        source[event.method](event.argument as never).then(
          (value: unknown) => child.send({ type: 'result', id: event.id, value }),
          (error: unknown) => child.send({ type: 'error', id: event.id, message: (error as Error).message }),
        );
        break;
      case 'complete':
        this.completeMs = Math.max(this.completeMs, performance.now() - event.ageMs);
        this.onSuccess();
        break;
      case 'failure':
        this.onFailure(event.reason);
        if (event.isStalled) child.kill();
        break;
      case 'log':
        this.logger.log(...event.entry);
        break;
    }
  }

  private onSuccess(): void {
    if (!this.isFailing || this.completeMs < this.failureLoggedMs) return;
    this.isFailing = false;
    this.logger.log('info', 'the continuous backup is up to date');
  }

  private onFailure(reason: string): void {
    this.metrics.countFailure();
    this.failedMs = performance.now();
    if (this.isFailing && performance.now() - this.failureLoggedMs < FAILURE_LOG_MS) return;
    this.isFailing = true;
    this.failureLoggedMs = performance.now();
    // The directory is not inspected, because a hung mount would block the event loop.
    const isUnusable = /\b(EACCES|EPERM|EROFS|ENOTDIR|EEXIST|ENOSPC)\b/.test(reason);
    const remedy = `--backup-url must be a directory with free space that uid ${process.getuid?.() ?? 0} can write; correct the path, its owner or its mount`;
    this.logger.log('error', 'continuous backup failed', { reason, ...(isUnusable && { remedy }) });
  }
}
