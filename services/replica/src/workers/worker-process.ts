import type { Socket } from 'node:net';
import type { ReadScheduler } from '@grove/http2';
import type { CountRefusal, Logger } from '../telemetry';
import type { PlaintextObserver } from '../connections/plaintext-connections';
import type { Method } from '../grpc/grpc-call';
import { reportFault } from '../connections/fault-scope';
import { countsOf } from '../telemetry/request-counts';
import { SupervisedChild } from '../process/supervised-child';
import { RelayedCalls } from './relayed-calls';
import {
  HEARTBEAT_MS,
  FROM_REPLICA,
  SILENT_BEATS_MAX,
  TO_REPLICA,
  WORKER_ARGUMENT,
  type WorkerCommand,
  type WorkerEvent,
} from './worker-protocol';

/** The replica's handle to one worker process. */
export class WorkerProcess extends SupervisedChild<WorkerCommand> {
  /** Sockets waiting to be sent to the worker. Node.js transfers one at a time. */
  private readonly unsent = new Set<Socket>();
  /** For each connection that was handed over, the function to call once it has closed. */
  private readonly open = new Map<number, () => void>();
  private lastId = 0;

  constructor(
    methods: ReadonlyMap<string, Method>,
    turns: ReadScheduler,
    logger: Logger,
    plaintext: PlaintextObserver,
    private readonly refused: CountRefusal,
    onStalled: () => void,
  ) {
    super(process.argv[1] ?? '', [WORKER_ARGUMENT], { stdio: ['ignore', 'ignore', 'pipe', 'ipc', 'pipe', 'pipe'] });
    this.logStderr(logger, 'a client worker');
    const child = this.process;
    const calls = new RelayedCalls(child.stdio.at(TO_REPLICA) as Socket, child.stdio.at(FROM_REPLICA) as Socket, methods, turns, onStalled);
    let plaintextOpen = 0;
    this.expectHeartbeats(HEARTBEAT_MS, SILENT_BEATS_MAX, { type: 'beat' });
    child.on('message', (report: WorkerEvent) => {
      if (report.type === 'beat')
        for (const { protocol, operation, result, count } of report.requests) countsOf(protocol, operation).add(result, count);
      if (report.type === 'connectionClosed') this.onClosed(report.id);
      if (report.type === 'plaintextOpened') {
        plaintextOpen += 1;
        plaintext.opened(report.address);
      }
      if (report.type === 'plaintextClosed') {
        plaintextOpen -= 1;
        plaintext.closed();
      }
      if (report.type === 'refused') refused(report.reason);
      if (report.type === 'fault') reportFault(report.error);
      if (report.type === 'jsonThreadLost') logger.log('warn', 'the JSON conversion thread exited unexpectedly', { reason: report.reason });
    });
    void this.closed.then(() => {
      for (; plaintextOpen > 0; plaintextOpen -= 1) plaintext.closed();
    });
    void this.ended.then(() => {
      calls.closeAll();
      for (const socket of this.unsent) this.closeOwnCopy(socket, false);
      for (const id of this.open.keys()) this.onClosed(id);
    });
  }

  get connections(): number {
    return this.open.size;
  }

  /** Resolves to true when the worker sends an event of this type, or to false if it exits first. */
  waitFor(type: WorkerEvent['type']): Promise<boolean> {
    const received = new Promise<boolean>((resolve) =>
      this.process.on('message', (report: WorkerEvent) => report.type === type && resolve(true)),
    );
    return Promise.race([received, this.ended.then(() => false)]);
  }

  handOver(socket: Socket, closed: () => void): void {
    const id = (this.lastId += 1);
    this.open.set(id, closed);
    this.unsent.add(socket);
    this.process.send({ type: 'connection', id } satisfies WorkerCommand, socket, { keepOpen: true }, (error) => {
      if (error !== null) this.onClosed(id);
      this.closeOwnCopy(socket, error === null);
    });
  }

  private closeOwnCopy(socket: Socket, wasSent: boolean): void {
    if (this.unsent.delete(socket) && !wasSent) this.refused('unavailable');
    socket.destroy();
  }

  private onClosed(id: number): void {
    this.open.get(id)?.();
    this.open.delete(id);
  }
}
