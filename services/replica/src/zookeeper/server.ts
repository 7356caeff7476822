import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { EngineApi } from '@grove/engine';
import { zooKeeperReasons, type CountRefusal, type Logger } from '../telemetry';
import { encodeUtf8 } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import { listenerOptions } from '../configuration/tls';
import { AddressLimit } from '../connections/address-limit';
import { callerOf } from '../connections/caller-identity';
import { ConnectionAcceptor, type AcceptorOptions } from '../connections/connection-acceptor';
import type { PlaintextObserver } from '../connections/plaintext-connections';
import type { TotalBacklog } from '../connections/write-backlog';
import type { KerberosService } from '../kerberos/kerberos-service';
import { noticeResponse, portNotice } from '../connections/port-notice';
import { RefusalLog } from '../connections/refusal-log';
import { aheadClientReporter } from './ahead-clients';
import { parseMembers, zooKeeperConfig } from './config-text';
import { ZooKeeperConnection } from './connection';
import type { ConnectionServices } from './connection-services';
import { FourLetterWords } from './four-letter-words';
import type { SuspendableListener } from './gated-port';
import { OUTSTANDING_MAX } from './request-reader';
import { ServerFacts } from './server-facts';
import { ShownSessionIds } from './shown-session-ids';
import { ConnectionStatistics, ServerStatistics } from './statistics';

/** Space in a packet for the path and the ACL, in addition to the data. */
const PACKET_OVERHEAD_BYTES = 64 * 1024;
const OVERSIZED_LOG_MS = 10_000;
/** The first four bytes of the usual HTTP/1.1 requests, which arrive like a four-letter word. */
const HTTP_REQUEST = /^(?:GET |HEAD|POST|PUT |DELE)$/;

/** Serves the ZooKeeper wire protocol, as a second front end to the same engine. */
export class ZooKeeperServer {
  readonly facts: ServerFacts;
  /** The connections that a limit, a TLS handshake or a login has turned away since the port was bound. */
  refusedClients = 0;
  private readonly acceptor: ConnectionAcceptor;
  /** The listener of `--zookeeper-tls-port`, or null. `port` is the configured port until it is bound. */
  private readonly tlsListener: { readonly acceptor: ConnectionAcceptor; port: number } | null;
  private readonly connections = new Set<ZooKeeperConnection>();
  private readonly addressLimit: AddressLimit;
  private readonly statistics: ServerStatistics;
  private readonly words: FourLetterWords;
  private readonly host: ConnectionServices;
  private readonly keepaliveMs: number;
  private port = 0;

  constructor(
    engine: EngineApi,
    configuration: Configuration,
    /** The gRPC client port. */
    clientPort: number,
    refused: CountRefusal = () => undefined,
    plaintextObserver?: PlaintextObserver,
    kerberos: KerberosService | null = null,
    logger: Pick<Logger, 'log'> = { log: () => undefined },
    /** True for the server of `--zookeeper-rehearsal-port`. */
    isRehearsal = false,
  ) {
    this.statistics = new ServerStatistics((reason) => {
      if (reason in zooKeeperReasons && reason !== 'tls_abandoned') this.refusedClients += 1;
      refused(reason);
    });
    const { tls, tlsRequire, connectionsMax, keepaliveMs } = configuration.client;
    this.keepaliveMs = keepaliveMs;
    this.addressLimit = new AddressLimit(configuration.zooKeeper.addressConnectionsMax, '--zookeeper-address-connections-max', logger);
    const { maxDataBytes, maxFrameBytes, maxOutstandingRequests, sessionTimeoutMsMin } = configuration.engine;
    const sessionIds = new ShownSessionIds(engine);
    this.facts = new ServerFacts(engine, configuration, this.statistics, () => ({
      port: this.port,
      tlsPort: this.tlsPort,
      distance: this.host.reconfigDistance?.() ?? null,
      connections: this.connections,
      sessionIds,
      nowMs: performance.now(),
    }));
    this.words = new FourLetterWords(this.facts);
    const unwritten: TotalBacklog = { bytes: 0 };
    const packetBytesMax = Math.min(maxFrameBytes, maxDataBytes + PACKET_OVERHEAD_BYTES);
    const oversized = new RefusalLog(logger, OVERSIZED_LOG_MS);
    const refusedLocks = new RefusalLog(logger);
    const remedy = 'send smaller requests, or raise --data-max-bytes on all replicas';
    this.host = {
      engine,
      isRehearsal,
      sessionIds,
      kerberos,
      reportIgnoredLock: (ignored, address) =>
        refusedLocks.warn(
          "refused a ZooKeeper client's lock node, because its recipe would ignore an earlier one",
          { ...ignored, address, remedy: 'change the naming or the path; see docs/guides/sharing-locks.md' },
          ignored.recipe,
        ),
      packetBytesMax,
      reportOversized: (bytes, address) =>
        oversized.warn('closed a ZooKeeper connection because a request is too large', {
          remedy,
          bytes,
          limitBytes: packetBytesMax,
          address,
        }),
      reportAhead: aheadClientReporter(engine, logger),
      outstandingMax: Math.min(OUTSTANDING_MAX, maxOutstandingRequests),
      startMs: sessionTimeoutMsMin,
      unwritten,
      held: { bytes: 0 },
      heldBytesMax: configuration.engine.maxBacklogBytes,
      nowMs: () => performance.now(),
      configText: (version, data) =>
        encodeUtf8(zooKeeperConfig(parseMembers(data) ?? engine.status().config.members, version, this.host.reconfigDistance?.() ?? null)),
      responseBytesMax: configuration.zooKeeper.bufferBytesMax,
      knowsClientBuffer: configuration.zooKeeper.knowsClientBuffer,
      enforcesQuota: !configuration.zooKeeper.quotaWarnsOnly,
      // With reconfig, /zookeeper/config lists client ports, to which Curator would move from the rehearsal port.
      reconfigDistance: configuration.zooKeeper.isReconfigOn && !isRehearsal ? () => this.port - clientPort : null,
      runFourLetterWord: (word) => (HTTP_REQUEST.test(word) ? this.refuseHttp() : this.words.answer(word)),
      closed: (connection) => this.connections.delete(connection),
    };
    const tlsOptions =
      tls === null
        ? null
        : {
            ...listenerOptions(tls, tls.ca === null ? 'none' : tlsRequire ? 'required' : 'asked'),
            // Give the TLS handshake the same time limit that a new connection has for starting its session.
            handshakeTimeout: sessionTimeoutMsMin,
          };
    const options: AcceptorOptions = {
      name: 'ZooKeeper',
      connectionsMax,
      tls: tlsOptions,
      admits: (socket) => this.admits(socket),
      refused: (reason) => this.statistics.refused(reason),
    };
    const { allowsPlaintext, tlsPort } = configuration.zooKeeper;
    const open = (socket: Socket): void => this.open(socket);
    this.acceptor = new ConnectionAcceptor({ ...options, allowsPlaintext, plaintextObserver }, open);
    this.tlsListener = tlsPort === null || isRehearsal ? null : { acceptor: new ConnectionAcceptor(options, open), port: tlsPort };
  }

  /** The second, TLS-only port, or null if there is none. */
  get tlsPort(): number | null {
    return this.tlsListener?.port ?? null;
  }

  /** Returns the listener of `--zookeeper-tls-port`, or null. It is bound separately from `--zookeeper-port`. */
  secondListener(): SuspendableListener | null {
    const { tlsListener } = this;
    if (tlsListener === null) return null;
    return {
      listen: async (host, port) => (tlsListener.port = await tlsListener.acceptor.listen(host, port)),
      suspend: () => suspend(tlsListener.acceptor),
    };
  }

  private get acceptors(): readonly ConnectionAcceptor[] {
    return this.tlsListener === null ? [this.acceptor] : [this.acceptor, this.tlsListener.acceptor];
  }

  /** Starts listening on `--zookeeper-port` and returns the bound port. */
  async listen(host: string, port: number): Promise<number> {
    this.port = await this.acceptor.listen(host, port);
    return this.port;
  }

  /** Stops accepting connections, so that new clients go elsewhere. Existing connections are still served. */
  stopListening(): void {
    for (const acceptor of this.acceptors) acceptor.stopListening();
  }

  /** Drains every connection that has a session. Resolves when they have closed, or after `msMax` milliseconds. */
  async drain(msMax: number): Promise<void> {
    const closed = Promise.all([...this.connections].map((connection) => connection.drain()));
    await Promise.race([closed, pause(msMax, undefined, { ref: false })]);
  }

  /** Releases `--zookeeper-port` and closes its connections. `listen` may be called again. */
  suspend(): void {
    suspend(this.acceptor);
    this.host.sessionIds.clear();
    this.refusedClients = 0;
  }

  /** Stops accepting connections, waits up to `graceMs` for pending responses to be sent, and destroys the remaining connections. */
  close(graceMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        for (const acceptor of this.acceptors) acceptor.destroyAll();
        resolve();
      }, graceMs);
      void Promise.all(this.acceptors.map((acceptor) => new Promise<void>((closed) => acceptor.close(closed)))).then(() => {
        clearTimeout(timer);
        resolve();
      });
      for (const connection of this.connections) connection.disconnect();
    });
  }

  private refuseHttp(): string {
    this.statistics.refused('protocol');
    return noticeResponse(portNotice('ZooKeeper'));
  }

  private admits(socket: Socket): boolean {
    if (!this.addressLimit.admits(socket)) return false;
    // TCP keepalive detects dead clients, including those without a session.
    socket.setKeepAlive(true, this.keepaliveMs);
    return true;
  }

  private open(socket: Socket): void {
    socket.on('error', () => undefined);
    const statistics = new ConnectionStatistics(this.statistics, this.host.nowMs());
    this.connections.add(new ZooKeeperConnection(socket, { ...callerOf(socket), protocol: 'zookeeper' }, this.host, statistics));
  }
}

function suspend(acceptor: ConnectionAcceptor): void {
  acceptor.stopListening();
  acceptor.destroyAll();
}
