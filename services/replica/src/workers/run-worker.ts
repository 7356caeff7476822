import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { clientPort, type ClientPort, type ClientPortSettings } from '../grpc/client-port';
import { tolerateClosedTerminal } from '../process/closed-terminal';
import { onContainedFault } from '../connections/fault-scope';
import { takeRequestCounts } from '../telemetry/request-counts';
import { STOP_SIGNALS } from '../process/stop-signals';
import { CallRelay, STALL_CHECK_MS } from './call-relay';
import { HEARTBEAT_MS, FROM_REPLICA, SILENT_BEATS_MAX, TO_REPLICA, type WorkerCommand, type WorkerEvent } from './worker-protocol';

/** Adds the handler for non-gRPC requests to a port. */
type ServeHttp = (port: ClientPort, settings: ClientPortSettings, onThreadLost: (reason: string) => void) => void;
type StartCommand = Extract<WorkerCommand, { type: 'start' }>;

/**
 * Runs this process as a worker, which handles TLS and HTTP for the connections that the replica passes to it. A worker has no access to
 * the data.
 */
export function runWorker(serveHttp: ServeHttp): void {
  // Ignore signals sent to the whole process group, because the replica needs its workers during graceful shutdown.
  for (const signal of STOP_SIGNALS) process.on(signal, () => undefined);
  tolerateClosedTerminal();
  process.on('disconnect', () => process.exit(0));
  process.once('message', (command: StartCommand) => serve(command, serveHttp));
}

function serve({ settings, paths }: StartCommand, serveHttp: ServeHttp): void {
  onContainedFault((error) => report({ type: 'fault', error }));
  const server = clientPort(
    settings,
    {
      opened: (address) => report({ type: 'plaintextOpened', address }),
      closed: () => report({ type: 'plaintextClosed' }),
    },
    (reason) => report({ type: 'refused', reason }),
  );
  const relay = new CallRelay(writeBlocking);
  setInterval(() => relay.checkStall(), STALL_CHECK_MS);
  for (const path of paths) server.add(path, relay.method(path));
  serveHttp(server, settings, (reason) => report({ type: 'jsonThreadLost', reason }));
  server.hold();
  new Socket({ fd: FROM_REPLICA, writable: false }).on('data', (chunk: Buffer) => relay.take(chunk)).on('error', () => process.exit(0));

  let silentBeats = 0;
  setInterval(
    () => (++silentBeats > SILENT_BEATS_MAX ? process.exit(1) : report({ type: 'beat', requests: takeRequestCounts() })),
    HEARTBEAT_MS,
  );
  process.on('message', (order: WorkerCommand, socket: unknown) => {
    silentBeats = 0;
    if (order.type === 'connection') {
      const closed = (): void => report({ type: 'connectionClosed', id: order.id });
      if (socket instanceof Socket) server.adopt(socket.once('close', closed));
      else closed();
    } else if (order.type === 'certificates') Object.assign(settings.client.tls ?? {}, order.tls);
    else if (order.type === 'open') server.open();
    else if (order.type === 'leave') server.disableKeepAlive();
    else if (order.type === 'drain') void server.drain(order.ms).then(() => report({ type: 'drained' }));
    else if (order.type === 'close') void server.close(order.ms).then(() => process.exit(0));
  });
  report({ type: 'started' });
}

function report(event: WorkerEvent): void {
  process.send?.(event, () => undefined);
}

/**
 * Writes to the replica's pipe, and blocks until the replica has accepted the bytes. The worker reads no client input while it is blocked,
 * so backpressure reaches clients through TCP.
 */
function writeBlocking(bytes: Uint8Array): true {
  try {
    for (let at = 0; at < bytes.length;) at += writeSync(TO_REPLICA, bytes, at);
  } catch {
    // The write failed because the replica process has exited, so the worker exits too.
    process.exit(1);
  }
  return true;
}
