import type { AuditedOperation, AuditLog } from '@grove/engine';
import type { Logger } from '../telemetry';
import { ErrorCode } from '@grove/wire';
import type { AuditSettings } from '../configuration/access';
import { AuditFile } from './audit-file';
import { AuditEncoder, encodeAuditNote } from './audit-encoder';

const FLUSH_MS = 100;
const FLUSH_BYTES = 256 * 1024;
/**
 * Maximum total size of the records that are buffered while the disk is slow. Further records are dropped and counted, so that auditing
 * never blocks the cluster.
 */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
/**
 * Rate limits for records of denied requests, in bytes per second. Any client can cause denials, so without a limit these records could
 * push the records of writes out of the audit log.
 */
const REFUSAL_BYTES = { ofAddress: 64 * 1024, ofAll: 256 * 1024 };

export type AuditSink = Pick<AuditFile, 'write' | 'close'>;

/** Buffers audit records and writes them in the background. */
export class AuditWriter implements AuditLog {
  private readonly lines = new AuditEncoder(Buffer.allocUnsafe(2 * FLUSH_BYTES));
  private spare: Buffer = Buffer.allocUnsafe(2 * FLUSH_BYTES);
  private writing: Promise<void> | null = null;
  /** Number of dropped records that have not yet been reported in the audit log. */
  private lost = 0;
  /** Counters for rate limiting the records of denied requests. They cover the current second. */
  private refusals = { byAddress: new Map<string, number>(), bytes: 0, omitted: 0 };
  private readonly eachSecond = setInterval(() => this.renewBudget(), 1_000).unref();
  private readonly timer = setInterval(() => void this.flush(), FLUSH_MS).unref();

  constructor(
    private readonly sink: AuditSink,
    readonly recordedZxid: number,
    private readonly logger: Logger,
    private readonly countLost: (lines: number) => void,
  ) {}

  static async open({ file, bytesMax }: AuditSettings, logger: Logger, countLost: (lines: number) => void): Promise<AuditWriter> {
    if (file === null) return new AuditWriter(stdoutSink(logger), Infinity, logger, countLost);
    const sink = new AuditFile(file, bytesMax);
    const recordedZxid = await sink.begin().catch((error: unknown) => {
      throw new Error(`cannot write to --audit-log: ${(error as Error).message}`);
    });
    return new AuditWriter(sink, recordedZxid, logger, countLost);
  }

  record(operation: Readonly<AuditedOperation>): void {
    const { code, principal } = operation;
    if (this.lines.length >= WAITING_BYTES_MAX) this.lose(1, 'the audit log destination is too slow');
    else if (code === ErrorCode.NOAUTH || code === ErrorCode.AUTHFAILED || !principal.isAdmitted) this.addRefusal(operation);
    else this.lines.add(operation);
    if (this.lines.length >= FLUSH_BYTES) void this.flush();
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    clearInterval(this.eachSecond);
    this.renewBudget();
    await this.writing;
    await this.flush();
    await this.sink.close();
  }

  private addRefusal(operation: Readonly<AuditedOperation>): void {
    const { refusals, lines } = this;
    const { address } = operation.principal;
    const spent = refusals.byAddress.get(address) ?? 0;
    if (spent >= REFUSAL_BYTES.ofAddress || refusals.bytes >= REFUSAL_BYTES.ofAll) {
      refusals.omitted += 1;
      return;
    }
    const before = lines.length;
    lines.add(operation);
    refusals.byAddress.set(address, spent + lines.length - before);
    refusals.bytes += lines.length - before;
  }

  private renewBudget(): void {
    if (this.refusals.omitted > 0) this.lines.note('refusalsOmitted', this.refusals.omitted);
    this.refusals = { byAddress: new Map(), bytes: 0, omitted: 0 };
  }

  private flush(): Promise<void> | null {
    if (this.writing === null && this.lines.length + this.lost > 0) this.writing = this.write().finally(() => (this.writing = null));
    return this.writing;
  }

  private async write(): Promise<void> {
    const { length, count } = this.lines;
    const bytes = this.lines.take(this.spare);
    const { lost } = this;
    const note = lost === 0 ? null : encodeAuditNote('linesLost', lost);
    try {
      await this.sink.write(note === null ? bytes.subarray(0, length) : Buffer.concat([bytes.subarray(0, length), note]));
      this.lost -= lost;
    } catch (error) {
      this.lose(count, (error as Error).message);
    }
    this.spare = bytes.length > 8 * FLUSH_BYTES ? Buffer.allocUnsafe(2 * FLUSH_BYTES) : bytes;
  }

  private lose(count: number, reason: string): void {
    if (this.lost === 0) this.logger.log('error', 'dropping audit log records', { reason });
    this.lost += count;
    this.countLost(count);
  }
}

/** Writes to standard output through the logger, so that audit records and log lines never interleave. */
function stdoutSink(logger: Logger): AuditSink {
  return {
    write: (lines) =>
      logger.writeLines(Buffer.from(lines).toString()) ? Promise.resolve() : Promise.reject(new Error('standard output is not being read')),
    close: () => Promise.resolve(),
  };
}
