/** The interface between the core of a replica and its features. See DESIGN.md, "The core and the features". */
import type { Clock, EngineApi, EngineOptions, EnginePorts } from '@grove/engine';
import type { Logger, Metrics } from './telemetry';
import type { Configuration, PeerResolver } from './configuration/configuration';
import type { Stores } from './disk/stores';
import type { ClientServer } from './grpc/client-server';
import type { Availability } from './peers/availability';
import type { PeerServer } from './peers/peer-server';
import type { CertificateManager } from './tls/certificates';
import type { Reply } from './connections/http-listener';
import type { Scale } from './shutdown/quorum-guard';

/** What the core shares with its own components, and gives to a feature when it is created. */
export interface Core {
  readonly configuration: Configuration;
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly logger: Logger;
  readonly certificates: CertificateManager;
  /** Returns what a member at its stored peer address reports, or null if it does not respond. */
  availabilityOf(replica: number, peerAddress: string): Promise<Availability | null>;
}

/** What the core gives to a feature after the engine has started. */
export interface Servers {
  /** An exception in one of this engine's callbacks ends the process. */
  readonly engine: EngineApi;
  /** The same engine, but an exception in a callback ends only the connection or call that registered the callback. */
  readonly scopedEngine: EngineApi;
  readonly clients: ClientServer;
  readonly peers: PeerServer;
}

export type FeaturePorts = Pick<EnginePorts, 'history' | 'missedEvents' | 'pastStates'>;

/** Listening ports by name, for the `listening` log line. A port is null if it is disabled. */
export type ListeningPorts = Readonly<Record<string, number | null>>;

/** The platform that manages the replica's process. At most one feature has one. */
export interface Orchestrator {
  readonly resolver: PeerResolver;
  /** Returns the engine's options, with the addresses that the platform determines. */
  bootstrapOptions(configured: EngineOptions): EngineOptions;
  readScale(): Promise<Scale>;
}

/**
 * The hooks of a feature, in the order in which `lifecycle.ts` calls them. If a shutdown begins during startup, the shutdown hooks run
 * although startup hooks may not have.
 */
export interface ReplicaFeature {
  readonly orchestrator?: Orchestrator;

  /** Startup: the health endpoints are listening. The data directory may not be locked yet. */
  beforeStores?(): Promise<void>;
  /** Startup: the stores are open. Returns the engine ports that the feature implements. */
  beforeEngine?(stores: Stores): Promise<FeaturePorts>;
  /** Startup: the engine has started, and the peer port is not bound yet. */
  afterEngine?(engine: EngineApi): void;
  /** Startup: adds the feature's methods, before the client port is bound. */
  serve?(servers: Servers): void;
  /** Startup: binds the feature's own ports, after the client port. */
  listen?(servers: Servers, host: string, clientPort: number): Promise<ListeningPorts>;
  /** Startup: all ports are bound. */
  onRunning?(engine: EngineApi): void;

  /** Called with every readiness check, at least once per second. */
  poll?(): void;
  /** Answers a request on `--http-port` that the core does not serve. Returns null for a path that the feature does not serve either. */
  respondToHttp?(path: string): Promise<Reply | null>;

  /** Shutdown: the core is about to drain its clients. */
  beforeDrain?(): void;
  /** Shutdown: the engine is about to transfer leadership and to end its streams. Drains the feature's own within `msMax`. */
  drain?(msMax: number): Promise<void>;
  /** Shutdown: the clients are drained. Ends the calls that remain. */
  afterDrain?(): Promise<void>;
  /** Shutdown: the last use of the engine. It must end by `untilMs` on the core's clock. */
  beforeEngineStop?(untilMs: number): Promise<void>;
  /** Shutdown: the engine has stopped. Closes the feature's connections after at most `graceMs`. */
  closeConnections?(graceMs: number): Promise<void>;
  /** Shutdown: no call remains. Closes the feature's files and threads. */
  close?(): Promise<void> | void;
}
