import type { EngineApi } from '@grove/engine';
import { backupProgramPath } from '../backup-program-path';
import type { Core, FeaturePorts, ReplicaFeature } from '../feature-hooks';
import { BackupSupervisor } from './backup-supervisor';
import { ScheduledBackupTimer } from './scheduled-backup-timer';

/** The continuous backup, and the age of the scheduled backup. */
export class BackupFeature implements ReplicaFeature {
  /** Null if continuous backup is disabled. */
  continuous: BackupSupervisor | null = null;
  /** Null if no scheduled backup is expected. */
  scheduled: ScheduledBackupTimer | null = null;

  constructor(private readonly core: Core) {
    core.metrics.backup.reportScheduledAge(() => this.scheduled?.age() ?? null);
  }

  async beforeStores(): Promise<void> {
    const { configuration, metrics, logger } = this.core;
    this.continuous = await BackupSupervisor.start(configuration.backup, backupProgramPath, metrics.backup, logger);
  }

  async beforeEngine(): Promise<FeaturePorts> {
    const { configuration, logger } = this.core;
    this.scheduled = await ScheduledBackupTimer.start(configuration.dataDir, configuration.scheduledBackupMaxAgeMs, logger);
    return {};
  }

  afterEngine(engine: EngineApi): void {
    this.continuous?.attach(engine.backupFeed);
  }

  async beforeEngineStop(untilMs: number): Promise<void> {
    await this.continuous?.stop(untilMs - this.core.clock.nowMs());
  }

  async close(): Promise<void> {
    await this.scheduled?.stop();
  }
}
