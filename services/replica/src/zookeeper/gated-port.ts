import type { Logger } from '../telemetry';

/** Interval between attempts to bind a port that is in use. Clients are waiting during this time. */
const RETRY_MS = 20;
/** A port that stays unavailable is reported after `REPORT_AFTER_MS`, and then every `REPORT_EVERY_MS`. */
const REPORT_AFTER_MS = 1_000;
const REPORT_EVERY_MS = 30_000;

/** A server that can release its port and bind it again. */
export interface SuspendableListener {
  /** Starts listening and returns the bound port. */
  listen(host: string, port: number): Promise<number>;
  /** Releases the port and closes all connections. */
  suspend(): void;
}

/** A port that Grove takes over from ZooKeeper. It is bound only while it is open, and binding is retried while the port is in use. */
export class GatedPort {
  private state: 'shut' | 'binding' | 'bound' = 'shut';
  private isOpen = false;
  private timer: NodeJS.Timeout | null = null;
  private reportAtMs = 0;

  constructor(
    private readonly listener: SuspendableListener,
    private readonly host: string,
    /** The configured port. After the first successful bind, the bound port. */
    public port: number,
    /** The flag that sets the port, for log messages. */
    private readonly flag: string,
    private readonly logger: Pick<Logger, 'log'>,
  ) {}

  /** True if clients should be served, but the port is not bound. */
  get isUnbound(): boolean {
    return this.isOpen && this.state !== 'bound';
  }

  /** Opens the port with a single attempt, and throws if the attempt fails. */
  async openOrThrow(): Promise<void> {
    this.port = await this.listener.listen(this.host, this.port);
    this.isOpen = true;
    this.state = 'bound';
  }

  /** Opens the port, and keeps trying until it is bound or shut. */
  open(): void {
    if (this.isOpen) return;
    this.isOpen = true;
    this.reportAtMs = performance.now() + REPORT_AFTER_MS;
    if (this.state === 'shut') void this.bind();
  }

  /** Releases the port and closes its connections. */
  shut(): void {
    this.stopBinding();
    if (this.state !== 'bound') return;
    this.state = 'shut';
    this.listener.suspend();
  }

  /** Abandons any attempt to bind the port. A port that is already bound stays bound. */
  stopBinding(): void {
    this.isOpen = false;
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }

  private async bind(): Promise<void> {
    this.state = 'binding';
    try {
      this.port = await this.listener.listen(this.host, this.port);
    } catch (error) {
      this.state = 'shut';
      if (this.isOpen) this.retry(error instanceof Error ? error.message : String(error));
      return;
    }
    this.state = 'bound';
    if (this.isOpen) this.logger.log('info', 'listening on a ZooKeeper port', { setting: this.flag, host: this.host, port: this.port });
    else this.shut();
  }

  private retry(reason: string): void {
    this.timer = setTimeout(() => void this.bind(), RETRY_MS);
    if (performance.now() < this.reportAtMs) return;
    this.reportAtMs = performance.now() + REPORT_EVERY_MS;
    const message =
      reason.includes('EADDRINUSE') && this.flag !== '--zookeeper-rehearsal-port'
        ? `port ${this.port} is in use, probably by ZooKeeper: stop that process and keep it from restarting. This replica keeps trying to bind the port`
        : `port ${this.port} cannot be bound: correct ${this.flag} or --listen-host, and restart this replica`;
    this.logger.log('error', message, { setting: this.flag, reason });
  }
}
