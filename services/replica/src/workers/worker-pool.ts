import { createServer, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { ReadScheduler } from '@grove/http2';
import type { ConnectionRefusal, CountRefusal, Logger } from '../telemetry';
import type { Tls } from '../configuration/tls';
import type { AddressLimit } from '../connections/address-limit';
import type { PlaintextObserver } from '../connections/plaintext-connections';
import type { ClientPort, ClientPortSettings } from '../grpc/client-port';
import type { Method } from '../grpc/grpc-call';
import { listenOn } from '../connections/listen-on';
import { openFiles } from '../connections/open-files';
import { announceClientPort } from '../connections/port-notice';
import type { WorkerCommand } from './worker-protocol';
import { WorkerProcess } from './worker-process';

/** Extra time allowed for a worker to finish draining or closing. */
const LATE_MS = 500;

/**
 * Serves the client port through worker processes if `--client-workers` is set. Each connection goes to the worker with the fewest
 * connections (DESIGN.md, "Workers").
 */
export class WorkerPool implements ClientPort {
  private readonly listener = createServer({ pauseOnConnect: true }, (socket) => this.take(socket));
  private readonly methods = new Map<string, Method>();
  private readonly turns = new ReadScheduler();
  private readonly workers = new Set<WorkerProcess>();
  /** The certificates last sent to the workers. */
  private tls: Tls | null = null;
  private isHeld = false;
  private isLeaving = false;

  /** `onFailure` is called if a worker exits and cannot be replaced. */
  constructor(
    private readonly settings: ClientPortSettings,
    private readonly logger: Logger,
    private readonly onFailure: (error: Error) => void,
    private readonly plaintextObserver: PlaintextObserver,
    private readonly refused: CountRefusal,
    private readonly addressLimit: AddressLimit,
    private readonly onWorkerStalled: () => void,
  ) {}

  add(path: string, method: Method): void {
    this.methods.set(path, method);
  }

  serveNonGrpc(): void {
    // No handler is needed here, because each worker process converts JSON requests itself.
  }

  async listen(host: string, port: number): Promise<number> {
    this.syncCertificates();
    await Promise.all(Array.from({ length: this.settings.client.workers }, () => this.startWorker()));
    const bound = await listenOn(this.listener, host, port);
    announceClientPort(bound);
    return bound;
  }

  hold(): void {
    this.isHeld = true;
  }

  open(): void {
    this.isHeld = false;
    this.broadcast({ type: 'open' });
  }

  disableKeepAlive(): void {
    this.isLeaving = true;
    this.broadcast({ type: 'leave' });
  }

  drain(ms: number): Promise<void> {
    return this.end('drain', ms, (worker) => worker.waitFor('drained'));
  }

  async close(ms: number): Promise<void> {
    await this.end('close', ms, (worker) => worker.ended);
    for (const worker of this.workers) worker.kill();
  }

  private async end(type: 'drain' | 'close', ms: number, done: (worker: WorkerProcess) => Promise<unknown>): Promise<void> {
    this.isLeaving = true;
    if (this.listener.listening) this.listener.close();
    this.broadcast({ type, ms });
    await Promise.race([Promise.all([...this.workers].map(done)), pause(ms + LATE_MS, undefined, { ref: false })]);
  }

  private async startWorker(): Promise<void> {
    const { client, engine } = this.settings;
    const worker = new WorkerProcess(this.methods, this.turns, this.logger, this.plaintextObserver, this.refused, this.onWorkerStalled);
    this.workers.add(worker);
    const limits = { maxDataBytes: engine.maxDataBytes, maxFrameBytes: engine.maxFrameBytes, maxBacklogBytes: engine.maxBacklogBytes };
    worker.send({ type: 'start', settings: { client: { ...client, tls: this.tls }, engine: limits }, paths: [...this.methods.keys()] });
    if (!this.isHeld) worker.send({ type: 'open' });
    if (!(await worker.waitFor('started')) && !this.isLeaving)
      throw new Error(`a client worker failed to start (${await worker.ended}); set --client-workers 0 to run without workers`);
    void worker.ended.then((reason) => {
      this.workers.delete(worker);
      if (this.isLeaving) return;
      this.logger.log('error', 'a client worker exited; its clients must reconnect', { reason });
      this.startWorker().catch(this.onFailure);
    });
  }

  private take(socket: Socket): void {
    socket.on('error', () => undefined);
    const refusal = this.handOver(socket);
    if (refusal === null) return;
    this.refused(refusal);
    socket.destroy();
  }

  private handOver(socket: Socket): ConnectionRefusal | null {
    if (!openFiles.admit('client', socket)) return 'open_files';
    const workers = [...this.workers].sort((a, b) => a.connections - b.connections);
    const isFull = workers.reduce((sum, { connections }) => sum + connections, 0) >= this.settings.client.connectionsMax;
    this.syncCertificates();
    const [worker] = workers;
    if (worker === undefined) return 'unavailable';
    if (isFull) return 'too_many';
    if (worker.connections >= openFiles.shares.client) return 'open_files';
    const release = this.addressLimit.tryAcquire(socket);
    if (release === null) return 'too_many_of_address';
    worker.handOver(socket, release);
    return null;
  }

  private syncCertificates(): void {
    const { tls } = this.settings.client;
    if (tls === null || (tls.cert === this.tls?.cert && tls.key === this.tls.key && tls.ca === this.tls.ca)) return;
    this.tls = { cert: tls.cert, key: tls.key, ca: tls.ca };
    this.broadcast({ type: 'certificates', tls: this.tls });
  }

  private broadcast(order: WorkerCommand): void {
    for (const worker of this.workers) worker.send(order);
  }
}
