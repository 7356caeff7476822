import { createServer } from 'node:net';
import { hostname } from 'node:os';
import { isolateLookups } from '@grove/platform/system-lookup';
import { createLogger, type Logger, type ProcessLogger } from './telemetry';
import { readConfiguration, type Configuration } from './configuration/configuration';
import { logMisdirectedClients } from './connections/misdirected-clients';
import { dataDirectoryWarnings, isDataDirectory } from './configuration/data-directory-warnings';
import type { Stores } from './disk/stores';
import { Replica, type ReplicaDeps } from './lifecycle';
import { tolerateClosedTerminal } from './process/closed-terminal';
import { exitNow } from './process/exit-now';
import { listenRefusal } from './health/exposure';
import { isLoopback, usableHost } from './configuration/listen-host';
import { logConnectionCap, openFiles } from './connections/open-files';
import { unsupportedPlatformReason } from './process/platform-limits';
import { explainStartupError } from './process/startup-errors';
import { STOP_SIGNALS, stopRequestHandler } from './process/stop-signals';
import { version } from './version';
import { listenOn } from './connections/listen-on';

/**
 * Runs a replica in this process: reads the configuration, starts the replica, and shuts down gracefully on a signal. The stores open
 * concurrently with the rest of startup. `prepareProcess` runs before they open, and returns false if this process must not run a replica.
 */
export function runReplica(
  deps: Omit<ReplicaDeps, 'exit'>,
  prepareProcess: (configuration: Configuration, logger: Logger) => boolean,
): void {
  const result = readConfiguration(process.argv.slice(2), process.env, hostname(), version);
  if (result.type === 'text') {
    process.stdout.write(result.text);
    return;
  }
  if (result.type === 'mistake') {
    process.stderr.write(`grove-replica: ${result.message} (see --help)\n`);
    process.exitCode = 2;
    return;
  }
  const obstacle = unsupportedPlatformReason(process.platform) ?? listenRefusal(result.configuration);
  if (obstacle !== null) {
    process.stderr.write(`grove-replica: ${obstacle}.\n`);
    process.exitCode = 2;
    return;
  }
  tolerateClosedTerminal();
  isolateLookups();
  const { configuration } = result;
  // Opening `process.stdout` makes a pipe or socket non-blocking.
  const logger = createLogger(configuration.logLevel, { replica: configuration.engine.replica }, process.stdout.fd);
  // This runs after `exitNow` has started its watchdog, which ends the process if the write blocks.
  process.once('exit', () => logger.output.flush());
  for (const warning of [...result.warnings, ...dataDirectoryWarnings(configuration.dataDir)]) logger.log('warn', warning);
  logMisdirectedClients(logger, configuration.zooKeeper.isOn ? configuration.zooKeeper.port : null);

  const fail = (message: string, error: unknown): void => {
    logger.failure(message, error instanceof Error ? error : new Error(String(error)));
    exitNow(1);
  };
  // Exit on an uncaught exception. It was not confined to one connection, so it may have left shared state partially updated.
  process.on('uncaughtException', (error) => fail('fatal: uncaught exception', error));
  process.on('unhandledRejection', (reason) => fail('fatal: unhandled rejection', reason));
  try {
    if (!prepareProcess(configuration, logger)) return;
  } catch (error) {
    fail('failed to start the replica', explainStartupError(error, configuration));
  }
  const openStores = (): Promise<Stores> =>
    deps.openStores(configuration.dataDir, (error) => fail('fatal: disk failure', error), configuration.engine.snapshotEveryBytes, {
      onSetAside: (event) => logger.log('error', 'moved a corrupted store aside and replaced it with an empty store', event),
      onDivergedCopy: (directory) =>
        logger.log('warn', 'set the data of the diverged state aside; delete it once it is not needed', { directory }),
    });
  const stores = isDataDirectory(configuration.dataDir) ? openStores() : checkPorts(configuration).then(openStores);
  // Attach an empty handler so that Node.js does not report an unhandled rejection. `replica.start` awaits this promise later and handles
  // the error.
  stores.catch(() => undefined);
  const replica = new Replica(configuration, { ...deps, openStores: () => stores, exit: exitNow, onReady }, logger);
  stopOnSignals(replica, configuration.shutdownTimeoutMs, logger, fail);

  replica.start().catch((error: unknown) => fail('failed to start the replica', explainStartupError(error, configuration)));
  openFiles.logger = logger;
  logConnectionCap(configuration.client, isLoopback(configuration.listenHost), logger);
}

function onReady(): void {
  // A supervisor with an IPC channel (packages/local-cluster) waits for this message.
  if (process.connected) process.send?.('ready');
}

function stopOnSignals(replica: Replica, timeoutMs: number, logger: ProcessLogger, fail: (message: string, error: unknown) => void): void {
  const onTimeout = (): void => fail('failed to shut down gracefully', new Error(`graceful shutdown timed out after ${timeoutMs} ms`));
  const request = stopRequestHandler({
    logger,
    shutDown: () => {
      replica.stop(onTimeout).then(
        async () => ((await logger.output.drain()) ? process.exit(0) : exitNow(0)),
        (error: unknown) => fail('failed to shut down gracefully', error),
      );
    },
    endQuorumWait: () => replica.endQuorumWait(),
    exitNow: () => exitNow(1),
  });
  for (const signal of STOP_SIGNALS) process.on(signal, () => request(signal));
  // Shut down if the supervisor exits, because nothing else would stop this process.
  if (process.connected) process.once('disconnect', () => request('supervisor disconnect'));
}

/**
 * Rejects if a port that the replica binds at startup is unavailable. A new replica calls this before it stores anything, because it would
 * otherwise bootstrap a cluster with the wrong port, and exit before it has set the feature level and the cluster ID.
 */
async function checkPorts({ listenHost, peerPort, clientPort, zooKeeper }: Configuration): Promise<void> {
  const host = await usableHost(listenHost);
  const zooKeeperPorts = zooKeeper.isOn && !zooKeeper.awaitsMigration ? [zooKeeper.port, zooKeeper.tlsPort, zooKeeper.adminPort] : [];
  for (const port of [peerPort, clientPort, ...zooKeeperPorts]) {
    if (port === null || port === 0) continue;
    const server = createServer((socket) => socket.destroy());
    await listenOn(server, host, port);
    await new Promise((closed) => server.close(closed));
  }
}
