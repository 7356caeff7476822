import type { EngineApi, Tenant } from '@grove/engine';
import type { Examination } from '@grove/wire';
import type { BackupFeature } from '../backup/backup-feature';
import { exposuresOf } from '../health/exposure';
import { statusReport } from '../health/status-report';
import type { Core } from '../feature-hooks';
import type { ZooKeeperFeature } from '../zookeeper/zookeeper-feature';
import { isLoopback } from '../configuration/listen-host';
import { parseCertificates } from '../configuration/pem';
import { evaluateFindings, evaluateOwnFindings, type HealthInputs, type ReplicaFinding } from './findings';
import { buildFigures } from './figures';
import { unfinishedMove } from './move-finding';
import { runEvery } from '../process/poll-timer';
import { OutageTimer } from './outage-timer';
import { PeerCertificateProbe } from './peer-certificate-probe';
import { CountHistory } from './recent-counts';
import { reportedSettings } from './reported-settings';
import { securityFindings } from './security-findings';

/** Collects diagnostics for this replica from its status and metrics. `findings.ts` evaluates them. */
export class DiagnosticsCollector {
  private readonly counts: CountHistory;
  private readonly peerCertificates: PeerCertificateProbe;
  private readonly outages = new OutageTimer();
  private readonly stopSampling = runEvery(1_000, () => this.sampleOutages());

  constructor(
    private readonly core: Core,
    private readonly engine: EngineApi,
    private readonly backups: BackupFeature,
    private readonly zooKeeper: ZooKeeperFeature,
  ) {
    this.peerCertificates = new PeerCertificateProbe(core.configuration.peer);
    this.counts = new CountHistory(async () => ({
      syncs: await this.read('grove_fsync_seconds'),
      leaderChanges: await this.valueOf('grove_leader_changes_total'),
      leaderTransfers: await this.valueOf('grove_leader_transfers_total'),
      sessionsExpired: await this.valueOf('grove_sessions_expired_total'),
    }));
  }

  async examine(tenant?: Tenant): Promise<Examination> {
    const { diagnosis } = this.engine;
    if (tenant !== undefined) {
      const own = { quotas: diagnosis.quotas(tenant), clientCertificates: diagnosis.clientCertificates(tenant) };
      const findings = evaluateOwnFindings({ ...own, status: this.engine.status(), nowMs: Date.now() });
      return { ...this.overview(), findings, figures: this.sampleOutages(), partial: true };
    }
    const facts = await this.facts(await this.security());
    return {
      ...this.overview(),
      findings: evaluateFindings(facts),
      figures: {
        ...buildFigures(facts),
        ...this.sampleOutages(),
        ...this.bootstrapFigures(),
        ...this.migrationFigures(),
        ...this.backupFigures(),
      },
      settings: reportedSettings(this.core.configuration, this.zooKeeper.frontEnd?.kerberos?.principals ?? []),
      peerCas: this.peerCas(),
    };
  }

  stop(): void {
    this.counts.stop();
    this.stopSampling();
  }

  private overview(): Omit<Examination, 'findings' | 'figures'> {
    const { engine } = this;
    return {
      status: statusReport(engine),
      clockMs: Date.now(),
      members: engine.status().config.members.map(({ id, ...member }) => ({ ...member, replica: id })),
      inStep: engine.diagnosis.caughtUpMembers(),
      featureLevelSupported: this.core.configuration.engine.featureLevel,
    };
  }

  private peerCas(): string[] {
    const { tls } = this.core.configuration.peer;
    if (tls === null) return [];
    return [...(tls.ca === null ? [] : parseCertificates(tls.ca)), ...parseCertificates(tls.cert).slice(1)].map(String);
  }

  /** The figures that `grove check` compares between replicas. */
  private backupFigures(): Readonly<Record<string, number>> {
    const scheduled = this.backups.scheduled?.age();
    return {
      'exposed-hosts-count': isLoopback(this.core.configuration.listenHost) ? 0 : 1,
      'continuous-backups-count': this.backups.continuous === null ? 0 : 1,
      ...(scheduled !== undefined && {
        'scheduled-backup-max-age-ms': scheduled.maxAgeMs,
        [scheduled.isRecorded ? 'scheduled-backup-age-ms' : 'scheduled-backup-waiting-ms']: scheduled.ageMs,
      }),
    };
  }

  private bootstrapFigures(): Readonly<Record<string, number>> {
    const missing = this.engine.missingInitialMembers.length;
    if (missing === 0) return {};
    return { 'initial-members-count': this.core.configuration.engine.initialMembers.length, 'initial-members-missing-count': missing };
  }

  /** The figures that `grove migrate` checks before and after the switch. */
  private migrationFigures(): Readonly<Record<string, number>> {
    const { engine, zooKeeper, kerberos } = this.core.configuration;
    return {
      'path-max-bytes': engine.maxPathBytes,
      ...(zooKeeper.isOn && {
        'zookeeper-port-number': zooKeeper.port,
        'zookeeper-refused-clients-count': this.zooKeeper.frontEnd?.server.refusedClients ?? 0,
      }),
      ...(zooKeeper.tlsPort !== null && { 'zookeeper-tls-port-number': zooKeeper.tlsPort }),
      ...(zooKeeper.rehearsalPort !== null && { 'zookeeper-rehearsal-port-number': zooKeeper.rehearsalPort }),
      ...(kerberos !== null && { 'kerberos-keytabs-count': 1 }),
    };
  }

  private sampleOutages(): Readonly<Record<string, number>> {
    const { replica, role, leader, config } = this.engine.status();
    const present = role === 'leader' ? [replica, ...this.engine.diagnosis.caughtUpMembers()] : null;
    const absent = present === null ? [] : config.members.map(({ id }) => id).filter((id) => !present.includes(id));
    return this.outages.sample({ hasLeader: leader !== 0, absent }, performance.now());
  }

  private async security(): Promise<ReplicaFinding[]> {
    const { configuration, certificates } = this.core;
    const { diagnosis } = this.engine;
    const { replica, config } = this.engine.status();
    const inputs = {
      configuration,
      certificates: certificates.sides,
      policy: diagnosis.policy(),
      quotas: diagnosis.quotas(),
      superuserPasswordBytes: diagnosis.superuserPasswordBytes(),
    };
    return [...securityFindings(inputs), ...(await this.peerCertificates.findings(config.members.filter(({ id }) => id !== replica)))];
  }

  private async facts(security: readonly ReplicaFinding[]): Promise<HealthInputs> {
    const { engine } = this;
    const { configuration, certificates } = this.core;
    const { diskReserveBytes, maxSessions, maxWatchesPerSession } = configuration.engine;
    const recent = await this.counts.recent();
    const differences = await this.valueOf('grove_digest_differences_total');
    const lateSeconds = await this.valueOf('grove_event_loop_lag_p99_seconds');
    const openFiles = await this.valueOf('process_open_fds');
    const openFilesMax = await this.valueOf('process_max_fds');
    const sinceStart = {
      uptimeMs: 1_000 * process.uptime(),
      reads: await this.valueOf('grove_reads_total'),
      writes: await this.valueOf('grove_writes_total'),
      writeSeconds: await this.read('grove_write_latency_seconds'),
    };
    const status = engine.status();
    return {
      status,
      backup: this.backups.continuous?.health() ?? null,
      missingInitialMembers: engine.missingInitialMembers,
      nowMs: Date.now(),
      recent,
      differences,
      loopLateMs: lateSeconds * 1_000,
      openFiles,
      openFilesMax,
      diskReserveBytes,
      certificates: certificates.ends(),
      unboundZooKeeperPorts: this.zooKeeper.frontEnd?.unboundPorts ?? [],
      unfinishedMove: unfinishedMove(status, configuration),
      security,
      exposures: exposuresOf(configuration, engine.diagnosis.policy()),
      quotas: engine.diagnosis.quotas(),
      clientCertificates: engine.diagnosis.clientCertificates(),
      largestWatchCount: engine.diagnosis.largestWatchCount(),
      maxWatchesPerSession,
      maxSessions,
      maxConnections: Math.min(configuration.client.connectionsMax, configuration.client.streamsMax),
      sinceStart,
    };
  }

  private async read(metric: string): Promise<readonly { readonly value: number; readonly labels: object }[]> {
    return (await this.core.metrics.registry.getSingleMetric(metric)?.get())?.values ?? [];
  }

  /** Returns a metric's value, or 0 if the platform does not provide it. */
  private async valueOf(metric: string): Promise<number> {
    return (await this.read(metric))[0]?.value ?? 0;
  }
}
