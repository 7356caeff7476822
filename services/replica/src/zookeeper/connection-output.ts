import { clientDrainedBytes } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import { JuteWriter, Xid, writeBareReply } from '@grove/zookeeper-wire';
import { WriteBacklog, type DrainListener } from '../connections/write-backlog';
import { inActiveScope } from '../connections/fault-scope';
import type { ZooKeeperConnection } from './connection';
import { LockGuard } from './lock-guard';

/** Buffers a connection's output, and holds it back while it could mislead the client about its session or a lock. */
export class ConnectionOutput implements DrainListener {
  /** The output that has not been passed to the socket yet. */
  readonly writer = new JuteWriter();
  readonly backlog: WriteBacklog;
  readonly locks: LockGuard;
  readonly below = clientDrainedBytes;
  /** True while the output is held until the leader confirms the session. */
  awaitsConfirmation = false;
  private awaitsUrgently = false;
  /** The part of `writer` for which no application waits. */
  pingReplyBytes = 0;

  constructor(private readonly connection: ZooKeeperConnection) {
    this.backlog = new WriteBacklog(connection.socket, connection.host.unwritten, this);
    this.locks = new LockGuard(connection, connection.host.engine.diagnosis, this.writer);
  }

  /** Includes output that has not been flushed yet, because the engine may respond to many reads before the next flush. */
  get unsentBytes(): number {
    return this.backlog.bytes + this.writer.position;
  }

  /** True if an application waits for some of the buffered output. */
  get isUrgent(): boolean {
    return this.writer.position > this.pingReplyBytes;
  }

  /**
   * Sends the output, unless the leader's last confirmation is older than a third of the session timeout. A ZooKeeper client relies on its
   * session for two thirds of the timeout after any packet, and that period must end before the session can expire (P12).
   */
  flush(): void {
    const { connection, isUrgent } = this;
    if (this.locks.holdsOutput || this.writer.position === 0 || (this.awaitsConfirmation && isUrgent === this.awaitsUrgently)) return;
    this.awaitsUrgently = isUrgent;
    const isOverdue = connection.stream?.awaitsConfirmation?.(connection.timeoutMs / 3, this.onConfirmed, isUrgent) ?? false;
    // Only `onConfirmed` releases held output, because a stream that is ending reports nothing as overdue.
    this.awaitsConfirmation ||= isOverdue;
    if (!this.awaitsConfirmation) this.write();
    // Flow control may keep the client's pings from being read. Its pending requests show that it is alive.
    else if (connection.reader.isBehind && this.backlog.bytes === 0) setImmediate(() => this.connection.ping());
  }

  /** Flushes before the connection ends. Held output is never sent, because the session may have expired. AUTHFAILED renews no session. */
  flushLast(): void {
    this.flush();
    if (!(this.awaitsConfirmation || this.locks.holdsOutput) || !this.connection.replies.wasRefused) return;
    this.writer.take();
    writeBareReply(this.writer, Xid.auth, 0, ErrorCode.AUTHFAILED);
    this.write();
  }

  /** Called after a reason for holding the output has gone. */
  release(): void {
    this.flush();
    this.notify();
  }

  /** Lets the engine and the reader continue, because there is less unsent output. */
  notify(): void {
    this.connection.stream?.drained?.();
    this.connection.reader.updateFlowControl();
  }

  private readonly onConfirmed = (): void => {
    // The engine is on the call stack and must not be re-entered.
    setImmediate(
      inActiveScope(() => {
        this.awaitsConfirmation = false;
        this.release();
      }),
    );
  };

  private write(): void {
    if (this.writer.position === 0 || this.connection.isOver) return;
    this.connection.statistics.all.bytesSent += this.writer.position;
    this.pingReplyBytes = 0;
    this.backlog.write(this.writer.take());
  }
}
