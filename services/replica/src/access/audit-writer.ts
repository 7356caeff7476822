import type { AuditedOperation, AuditLog } from '@grove/engine';
import type { Logger } from '@grove/telemetry';
import type { AuditSettings } from '../configuration/access';
import { AuditFile } from './audit-file';
import { AuditLines } from './audit-lines';

const FLUSH_MS = 100;
const FLUSH_BYTES = 256 * 1024;
/** Lines that wait for a slow disk. Beyond it they are lost and counted: the audit log never holds up the cluster. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;

export type AuditSink = Pick<AuditFile, 'write' | 'close'>;

/** Gathers the lines of the audit log and writes them in the background. */
export class AuditWriter implements AuditLog {
  private readonly lines = new AuditLines(Buffer.allocUnsafe(2 * FLUSH_BYTES));
  private spare: Buffer = Buffer.allocUnsafe(2 * FLUSH_BYTES);
  private writing: Promise<void> | null = null;
  /** Since the log last said so. */
  private lost = 0;
  private readonly timer = setInterval(() => void this.flush(), FLUSH_MS).unref();

  constructor(
    private readonly sink: AuditSink,
    readonly recordedZxid: number,
    private readonly logger: Logger,
    private readonly countLost: (lines: number) => void,
  ) {}

  static async open({ file, bytesMax }: AuditSettings, logger: Logger, countLost: (lines: number) => void): Promise<AuditWriter> {
    if (file === null) return new AuditWriter(outputOf(logger), Infinity, logger, countLost);
    const sink = new AuditFile(file, bytesMax);
    const recordedZxid = await sink.begin().catch((error: Error) => {
      throw new Error(`--audit-log cannot be written: ${error.message}`);
    });
    return new AuditWriter(sink, recordedZxid, logger, countLost);
  }

  record(operation: Readonly<AuditedOperation>): void {
    if (this.lines.length >= WAITING_BYTES_MAX) this.lose(1, 'it is written too slowly');
    else this.lines.add(operation);
    if (this.lines.length >= FLUSH_BYTES) void this.flush();
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.writing;
    await this.flush();
    await this.sink.close();
  }

  private flush(): Promise<void> | null {
    if (this.writing === null && this.lines.length + this.lost > 0) this.writing = this.write().finally(() => (this.writing = null));
    return this.writing;
  }

  private async write(): Promise<void> {
    const { length, count } = this.lines;
    const bytes = this.lines.take(this.spare);
    const { lost } = this;
    const note =
      lost === 0 ? null : Buffer.from(`${JSON.stringify({ time: new Date().toISOString(), operation: 'linesLost', count: lost })}\n`);
    try {
      await this.sink.write(note === null ? bytes.subarray(0, length) : Buffer.concat([bytes.subarray(0, length), note]));
      this.lost -= lost;
    } catch (error) {
      this.lose(count, (error as Error).message);
    }
    this.spare = bytes.length > 8 * FLUSH_BYTES ? Buffer.allocUnsafe(2 * FLUSH_BYTES) : bytes;
  }

  private lose(count: number, reason: string): void {
    if (this.lost === 0) this.logger.log('error', 'lines of the audit log are lost', { reason });
    this.lost += count;
    this.countLost(count);
  }
}

/** Through the logger, so that no line of one log lands inside a line of the other. */
function outputOf(logger: Logger): AuditSink {
  return {
    write: (lines) =>
      logger.writeLines(Buffer.from(lines).toString()) ? Promise.resolve() : Promise.reject(new Error('standard output is not read')),
    close: () => Promise.resolve(),
  };
}
