import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { EngineApi, EngineOptions, EnginePorts, Host, SlowRequest } from '@grove/engine';
import { createMetrics, declareCertificateExpiry, namedQuotas, type Logger, type Metrics } from './telemetry';
import type { PolicyView } from '@grove/tree';
import { AuditWriter } from './access/audit-writer';
import { PasswordVerifier } from './access/passwords';
import { PasswordThreads } from './password-threads';
import { TokenVerifier } from './access/tokens';
import type { Configuration, PeerResolver } from './configuration/configuration';
import { usableHost } from './configuration/listen-host';
import { AddressLimit } from './connections/address-limit';
import { PlaintextConnections } from './connections/plaintext-connections';
import { monitorDataDirectory } from './disk/data-directory-monitor';
import { diskSpace } from './disk/disk-space';
import type { OpenOptions, Stores } from './disk/stores';
import { markSuperseded, refuseIfSuperseded } from './disk/superseded-marker';
import { withFatalExceptions, withScopedCallbacks } from './engine-boundary';
import { byRenewal } from './tls/certificate-expiry';
import { engineObserver } from './engine-observer';
import { clientPort, type ClientPort } from './grpc/client-port';
import { ClientServer } from './grpc/client-server';
import type { Availability } from './peers/availability';
import { dialedAddress, hostOf } from './peers/dial-peer';
import { identify } from './peers/identify';
import { MemberAddresses } from './peers/member-addresses';
import { PeerNetwork } from './peers/peer-network';
import type { PeerHello } from './peers/peer-protocol';
import { CertificateManager } from './tls/certificates';
import { SystemClock } from './process/clock';
import { exposuresOf, type Exposure } from './health/exposure';
import { onContainedFault } from './connections/fault-scope';
import { httpEndpoints } from './health/http';
import type { HttpListener, Reply } from './connections/http-listener';
import { platformWarning } from './process/platform-limits';
import { SystemRandom } from './process/random';
import { checkLine, readinessChecks, type ReadinessCheck } from './health/readiness';
import { markActive, runEvery } from './process/poll-timer';
import { takeRequestCounts } from './telemetry/request-counts';
import { gauges, statusReport } from './health/status-report';
import { TraceExporter } from './telemetry/trace-export';
import type { Core, FeaturePorts, ListeningPorts, Orchestrator, ReplicaFeature } from './feature-hooks';
import { QuorumGuard } from './shutdown/quorum-guard';
import { ShutdownDeadline } from './shutdown/shutdown-deadline';
import { version } from './version';
import { WorkerPool } from './workers/worker-pool';

/** The dependencies of a Replica, injectable for tests. */
export interface ReplicaDeps {
  /** `onFailure` reports a disk failure, after which the process must exit. */
  openStores(dataDir: string, onFailure: (error: Error) => void, snapshotEveryBytes?: number, options?: OpenOptions): Promise<Stores>;
  createEngine(options: EngineOptions, ports: EnginePorts): EngineApi;
  /** If absent, the replica runs only the core. */
  createFeatures?(core: Core): readonly ReplicaFeature[];
  /** Exits the process immediately. */
  exit(code: number): void;
  /** Called whenever the replica becomes ready. */
  onReady?(): void;
}

/** The ports that a replica has bound, including those of its features. */
export interface BoundPorts extends ListeningPorts {
  readonly clientPort: number;
  readonly peerPort: number;
  readonly httpPort: number;
}

/** Interval for polling the readiness of an idle engine. An active engine triggers the checks itself. */
const readinessEveryMs = 1_000;
/** Shorter interval for polling readiness. It is used at startup, while client connections are waiting for the replica to become ready. */
const openingEveryMs = 10;
/**
 * Maximum time for active calls to finish during shutdown, before the engine stops. It is long enough for writes that have to wait for a
 * new leader.
 */
const drainMsMax = 5_000;
/** Time allowed for active calls to end after the engine has stopped. */
const callGraceMs = 500;
/** Part of the shutdown timeout reserved for stopping the engine and closing the listeners. */
const closeMs = 2_000;
/**
 * Maximum time for which client connections wait at startup before they are served: `openWithoutLeaderMs` if there is no leader, or
 * `openMs` if the replica is catching up with a leader.
 */
const openWithoutLeaderMs = 3_000;
const openMs = 30_000;

type Stage = 'starting' | 'running' | 'stopping' | 'stopped';

/**
 * Runs one replica from startup to graceful shutdown.
 * Startup order: the HTTP endpoints (live but not ready), the stores, the engine, and then the peer and client listeners. Client
 * connections are accepted but not served until the replica is ready.
 * Shutdown order: wait until the quorum can spare this replica, report not ready, drain clients while the engine transfers leadership, stop
 * the engine, and close the listeners.
 * The features take part through the hooks in `feature-hooks.ts`.
 */
export class Replica {
  private readonly clock = new SystemClock();
  /** Random ID that distinguishes this process from all other processes, including those that use the same data directory. */
  private readonly processId = randomBytes(8).toString('hex');
  private readonly metrics: Metrics;
  private readonly certificates: CertificateManager;
  private readonly configuration: Configuration;
  private readonly http: HttpListener;
  private readonly core: Core;
  private readonly features: readonly ReplicaFeature[];
  private readonly orchestrator: Orchestrator | undefined;
  private engine: EngineApi | null = null;
  private peers: PeerNetwork | null = null;
  private clients: ClientServer | null = null;
  private tokens: TokenVerifier | null = null;
  private audit: AuditWriter | null = null;
  /** Exports traces to the OpenTelemetry collector. Null if tracing is disabled. */
  private readonly traces: TraceExporter | null;
  /** Null until the replica is running. */
  private quorumGuard: QuorumGuard | null = null;
  private readonly loggedExposures = new Set<Exposure['name']>();
  private isStopRequested = false;
  private stage: Stage = 'starting';
  private stopReadinessPolls = (): void => undefined;
  private stopDiskChecks = (): void => undefined;
  private stopAddressPolls = (): void => undefined;
  private served = false;
  /** The time at which the client port started to accept connections without serving them, or null if connections are not being delayed. */
  private heldSinceMs: number | null = null;

  constructor(
    configuration: Configuration,
    private readonly deps: ReplicaDeps,
    private readonly logger: Logger,
  ) {
    const { client, peer } = configuration;
    const resolver: PeerResolver = {
      resolve: async (host, onOutdated) => (await this.orchestrator?.resolver.resolve(host, onOutdated)) ?? null,
    };
    const self = configuration.engine.initialMembers.find(({ id }) => id === configuration.engine.replica);
    this.certificates = new CertificateManager(client.tls, peer.tls, logger, Date.now, self && hostOf(self.peerAddress));
    // Replace the static certificates with ones that reload from disk, so that every new connection uses the current certificates.
    this.configuration = {
      ...configuration,
      client: { ...client, tls: this.certificates.client },
      peer: { ...peer, resolver, tls: this.certificates.peer },
    };
    this.metrics = createMetrics(
      () => (this.engine === null || this.stage === 'starting' ? null : gauges(this.engine, configuration.engine.diskReserveBytes)),
      () => (this.engine === null ? [] : namedQuotas(this.engine.diagnosis)),
    );
    this.traces = this.createTraces();
    declareCertificateExpiry(
      this.metrics.registry,
      () => this.certificates.ends(),
      () =>
        byRenewal(this.engine?.diagnosis.clientCertificates() ?? [])
          .slice(0, 1)
          .map((each) => ({ ...each, certificate: 'client' })),
    );
    const { clock, metrics, certificates, availabilityOf } = this;
    this.core = { configuration: this.configuration, clock, metrics, logger, certificates, availabilityOf };
    this.features = deps.createFeatures?.(this.core) ?? [];
    this.orchestrator = this.features.find(({ orchestrator }) => orchestrator !== undefined)?.orchestrator;
    this.http = httpEndpoints(
      {
        metrics: async () => ({ contentType: this.metrics.registry.contentType, text: await this.metrics.registry.metrics() }),
        whyNotReady: () => this.whyNotReady(),
        limitation: () => this.engine?.status().limitation ?? null,
        readinessLines: () => [...this.readinessChecks().map(checkLine), ...this.certificates.lines()],
        status: () => (this.engine === null || this.stage === 'starting' ? null : statusReport(this.engine)),
        other: (path) => this.respondToHttp(path),
      },
      this.metrics.refusalCounter('http'),
    );
  }

  async start(): Promise<BoundPorts> {
    const { configuration, clock, metrics, logger, features } = this;
    this.logStarting();
    onContainedFault(({ message: reason, stack }, suppressed) =>
      logger.log('error', 'closed a connection or call after an internal error', { reason, stack: stack ?? '', suppressed }),
    );
    refuseIfSuperseded(configuration.dataDir);
    this.certificates.start();
    const listenHost = await usableHost(configuration.listenHost);
    const httpPort = await this.http.listen(listenHost, configuration.httpPort);

    for (const feature of features) await feature.beforeStores?.();
    const options = this.orchestrator?.bootstrapOptions(configuration.engine) ?? configuration.engine;
    const stores = await this.deps.openStores(configuration.dataDir, (error) => this.fatal('disk failure', error));
    if (stores.files !== undefined)
      this.stopDiskChecks = monitorDataDirectory(stores.files, (error) => this.fatal('data directory lost', error));
    const featurePorts: FeaturePorts = {};
    for (const feature of features) Object.assign(featurePorts, await feature.beforeEngine?.(stores));
    const access = await this.openAccess();
    // The transport and the engine depend on each other. Creating the transport first is safe, because it opens no connections until the
    // engine requests them.
    const random = new SystemRandom();
    const availability = (): Availability => this.quorumGuard?.availability ?? 'unready';
    const peers = new PeerNetwork(this.core, random, () => this.hello(), availability);
    this.peers = peers;
    const engine = await this.startEngine(options, peers, {
      clock,
      random,
      transport: peers.transport,
      ...stores,
      ...access,
      ...featurePorts,
      diskSpace: diskSpace(configuration.dataDir),
      host: this.host(),
    });
    stores.markStarted?.();
    for (const feature of features) feature.afterEngine?.(engine);

    const { server: peerServer, port: peerPort } = await peers.listen(listenHost, configuration.peerPort);
    metrics.buildInfo.set({ version }, 1);
    metrics.requestsTotal.source = takeRequestCounts;
    const scopedEngine = withScopedCallbacks(engine);
    const clients = new ClientServer(scopedEngine, configuration, clock, metrics, this.createClientPort(), logger);
    this.clients = clients;
    const servers = { engine, scopedEngine, clients, peers: peerServer };
    for (const feature of features) feature.serve?.(servers);
    clients.port.hold();
    this.heldSinceMs = clock.nowMs();
    const ports = { clientPort: await clients.port.listen(listenHost, configuration.clientPort), peerPort, httpPort };
    for (const feature of features) Object.assign(ports, await feature.listen?.(servers, listenHost, ports.clientPort));

    this.beginRunning(engine, listenHost, ports);
    return ports;
  }

  private logStarting(): void {
    const { configuration, logger } = this;
    const { clusterName: cluster, memoryMaxBytes } = configuration.engine;
    logger.log('info', 'starting', { version, pid: process.pid, cluster, dataDir: configuration.dataDir, memoryMaxBytes });
    const limit = platformWarning(process.platform);
    if (limit !== null) logger.log('warn', limit);
  }

  private async startEngine(options: EngineOptions, peers: PeerNetwork, ports: EnginePorts): Promise<EngineApi> {
    const unguarded = this.deps.createEngine(options, ports);
    const engine = withFatalExceptions(unguarded, (error) => this.fatal('uncaught exception', error));
    this.engine = engine;
    peers.attach(engine);
    await new Promise<void>((resolve, reject) => {
      unguarded.start((error) => (error === null ? resolve() : reject(error)));
    });
    return engine;
  }

  private beginRunning(engine: EngineApi, listenHost: string, ports: BoundPorts): void {
    const { configuration, logger } = this;
    this.stage = 'running';
    this.quorumGuard = this.createQuorumGuard(engine);
    for (const feature of this.features) feature.onRunning?.(engine);
    if (this.orchestrator === undefined) {
      const addresses = new MemberAddresses(engine, configuration, logger);
      addresses.checkOwner(engine.incarnation);
      this.stopAddressPolls = runEvery(1_000, () => addresses.poll());
    }
    const timer = setInterval(() => this.updateReadiness(), openingEveryMs);
    this.stopReadinessPolls = () => clearInterval(timer);
    this.releaseHeldConnections(this.whyNotReady() === null, 0);
    const tls = { clientTls: configuration.client.tls !== null, peerTls: configuration.peer.tls !== null };
    logger.log('info', 'listening', { host: listenHost, ...ports, ...tls });
    // The access policy is known only after the replica has caught up.
    this.logExposures(undefined);
  }

  /** Performs a graceful shutdown. Resolves after everything is closed. Calls `onTimeout` if the shutdown exceeds its time limit. */
  async stop(onTimeout: () => void = () => undefined): Promise<void> {
    if (this.isStopRequested) return;
    this.isStopRequested = true;
    const { shutdownPauseMs, shutdownTimeoutMs } = this.configuration;
    const deadline = new ShutdownDeadline(shutdownTimeoutMs, () => this.clock.nowMs(), onTimeout);
    const waitUntilSpare = (): Promise<void> => deadline.suspendDuring(this.quorumGuard?.waitUntilSpare() ?? Promise.resolve());
    await waitUntilSpare();
    this.stage = 'stopping';
    this.logger.log('info', 'stopping');
    this.stopReadinessPolls();
    this.stopAddressPolls();
    this.clients?.setServing(false);
    this.clients?.port.disableKeepAlive();
    // Give load balancers time to notice that this replica is not ready.
    if (this.served) await pause(shutdownPauseMs);
    await waitUntilSpare();
    this.traces?.stop();
    const features = this.features.toReversed();
    for (const feature of features) feature.beforeDrain?.();
    const drainMs = Math.min(drainMsMax, (shutdownTimeoutMs - shutdownPauseMs) / 2);
    const drainEndMs = this.clock.nowMs() + drainMs;
    const drained = this.clients?.drain(drainMs);
    // This precedes the transfer, after which a replica with a stalled disk could answer nothing.
    await Promise.all(features.map(async (feature) => feature.drain?.(drainMs)));
    const { engine } = this;
    if (engine !== null) {
      await new Promise<void>((resolve) => engine.retire(resolve));
      await drained;
      for (const feature of features) await feature.afterDrain?.();
      // A wait for the quorum does not count toward the limit.
      const lateCallsMs = Math.max(0, drainEndMs - this.clock.nowMs());
      await waitUntilSpare();
      await this.clients?.finishCalls(lateCallsMs);
      for (const feature of features) await feature.beforeEngineStop?.(deadline.endMs - closeMs);
      await new Promise<void>((resolve) => engine.stop(resolve));
    }
    await Promise.all([this.clients?.close(callGraceMs), ...features.map(async (feature) => feature.closeConnections?.(callGraceMs))]);
    this.stopDiskChecks();
    this.certificates.stop();
    this.tokens?.stop();
    await Promise.all([this.audit?.close(), ...features.map(async (feature) => feature.close?.())]);
    this.peers?.close();
    this.http.close();
    this.metrics.stop();
    this.stage = 'stopped';
    deadline.clear();
    this.logger.log('info', 'stopped');
  }

  /** Lets a postponed shutdown continue. Returns false if the shutdown is not waiting for other voters. */
  endQuorumWait(): boolean {
    return this.quorumGuard?.cancel() ?? false;
  }

  private createQuorumGuard(engine: EngineApi): QuorumGuard {
    const { configuration, logger, clock } = this;
    return new QuorumGuard({
      waitMs: configuration.shutdownQuorumWaitMs,
      readScale: this.orchestrator?.readScale,
      logger,
      status: () => engine.status(),
      availabilityOf: this.availabilityOf,
      nowMs: () => clock.nowMs(),
    });
  }

  /** Returns what a member reports, or null if it does not respond. */
  private readonly availabilityOf = (replica: number, stored: string): Promise<Availability | null> => {
    const address = dialedAddress(this.configuration.peer, replica, stored);
    return new Promise((resolve) =>
      identify(replica, address, this.hello(), this.configuration.peer, this.clock, (_identity, availability) => resolve(availability)),
    );
  };

  private async openAccess(): Promise<Pick<EnginePorts, 'verifier' | 'audit'>> {
    const { configuration, logger, metrics } = this;
    const passwords = new PasswordVerifier(new PasswordThreads());
    const tokens = new TokenVerifier(configuration.tokens, logger, { dataDir: configuration.dataDir, environment: process.env });
    this.tokens = tokens;
    const verifier = { takesTokens: tokens.hasIssuer, token: tokens.check.bind(tokens), password: passwords.check.bind(passwords) };
    if (configuration.audit === null) return { verifier };
    this.audit = await AuditWriter.open(configuration.audit, logger, (lines) => metrics.auditLinesLostTotal.inc(lines));
    return { verifier, audit: this.audit };
  }

  private createClientPort(): ClientPort {
    const { configuration, metrics, logger } = this;
    const plaintext = new PlaintextConnections('client', metrics, logger);
    const refused = metrics.refusalCounter('client');
    const addressLimit = new AddressLimit(configuration.client.addressConnectionsMax, '--client-address-connections-max', logger);
    if (configuration.client.workers === 0) return clientPort(configuration, plaintext, refused, addressLimit);
    const onFailure = (error: Error): void => this.fatal('cannot serve clients', error);
    return new WorkerPool(configuration, logger, onFailure, plaintext, refused, addressLimit, () => this.engine?.onFrontEndStalled());
  }

  private async respondToHttp(path: string): Promise<Reply | null> {
    for (const feature of this.features) {
      const reply = (await feature.respondToHttp?.(path)) ?? null;
      if (reply !== null) return reply;
    }
    return null;
  }

  private createTraces(): TraceExporter | null {
    const { engine, otlpEndpoint } = this.configuration;
    if (otlpEndpoint === null) return null;
    const source = { cluster: engine.clusterName, replica: engine.replica, version };
    return new TraceExporter(otlpEndpoint, source, (reason) =>
      this.logger.log('warn', 'failed to export traces', { to: new URL(otlpEndpoint).host, reason }),
    );
  }

  private host(): Host {
    return {
      fatal: (reason, error) => this.fatal(reason, error ?? new Error(reason)),
      onActive: () => {
        markActive();
        if (this.stage === 'running') this.updateReadiness();
      },
      markSuperseded: () => markSuperseded(this.configuration.dataDir),
      log: (level, message, fields) => this.logger.log(level, message, fields),
      observe: engineObserver(this.metrics, (request) => this.onSlow(request)),
    };
  }

  private onSlow(request: SlowRequest): void {
    this.logger.log('warn', 'slow request', slowRequestFields(request));
    this.traces?.add(request, Date.now());
  }

  private fatal(reason: string, error: Error): void {
    this.logger.failure(`fatal: ${reason}`, error);
    this.deps.exit(1);
  }

  private hello(): PeerHello {
    const { replica, clusterName: cluster, featureLevel, featureLevelMin } = this.configuration.engine;
    const { engine, processId: process } = this;
    const volume = { incarnation: engine?.incarnation ?? '', dataDirProgress: engine?.dataDirProgress ?? null };
    const lineage = engine?.lineage ?? null;
    const { clusterUuid = '', incarnations: memberIncarnations = [] } = engine?.clusterIdentity ?? {};
    const membership = lineage === null ? { joins: true } : { lineageId: lineage.id, earlierLineageIds: lineage.earlierIds };
    return { replica, cluster, featureLevel, featureLevelMin, process, ...volume, clusterUuid, memberIncarnations, ...membership };
  }

  /** Returns the reason why the replica is not ready, or null if it is ready. */
  private whyNotReady(): string | null {
    return this.readinessChecks().find(({ problem }) => problem !== null)?.problem ?? null;
  }

  private readinessChecks(): readonly ReadinessCheck[] {
    if (this.stage === 'running' && this.engine !== null) return readinessChecks(this.engine.status());
    return [{ name: 'process', problem: this.stage === 'running' ? 'starting' : this.stage }];
  }

  private updateReadiness(): void {
    for (const feature of this.features) feature.poll?.();
    const reason = this.whyNotReady();
    const serving = reason === null;
    if (this.heldSinceMs !== null) this.releaseHeldConnections(serving, this.clock.nowMs() - this.heldSinceMs);
    if (serving === this.served) return;
    this.served = serving;
    this.clients?.setServing(serving);
    if (serving) this.deps.onReady?.();
    this.logger.log(serving ? 'info' : 'warn', serving ? 'ready' : 'not ready', reason === null ? {} : { reason });
    if (serving) this.logExposures(this.engine?.diagnosis.policy());
  }

  /** Logs each kind of exposure once. */
  private logExposures(policy: PolicyView | null | undefined): void {
    for (const { name, problem, remedy } of exposuresOf(this.configuration, policy)) {
      if (!this.loggedExposures.has(name)) this.logger.log('warn', `${problem}. To fix this, ${remedy}`, { finding: name });
      this.loggedExposures.add(name);
    }
  }

  /**
   * Starts serving the waiting client connections once the replica is ready or the wait has timed out. Connections are made to wait because
   * plain gRPC clients send calls to any connected server, even a server that is not ready. If there is no leader, the timeout is short,
   * because status requests and stale reads can still be served.
   */
  private releaseHeldConnections(isServing: boolean, heldMs: number): void {
    const isAlone = this.engine?.status().leader === 0;
    if (!isServing && heldMs < (isAlone ? openWithoutLeaderMs : openMs)) return;
    this.heldSinceMs = null;
    this.clients?.port.open();
    this.stopReadinessPolls();
    this.stopReadinessPolls = runEvery(readinessEveryMs, () => this.updateReadiness());
  }
}

/** Returns the log fields for a slow request, with one field per phase, in whole milliseconds. */
function slowRequestFields(request: SlowRequest): Record<string, string | number> {
  const { operation, path, sessionId, address, ms, parts, diskMs, suppressedCount } = request;
  return {
    operation,
    path,
    session: sessionId,
    client: address,
    ms: Math.round(ms),
    ...Object.fromEntries(parts.map((part) => [`${part.name}Ms`, Math.round(part.ms)])),
    ...(diskMs !== null && { diskMs: Math.round(diskMs) }),
    ...(suppressedCount > 0 && { untold: suppressedCount }),
  };
}
