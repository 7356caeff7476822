import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { OperatorError, messageOf } from '../../operator-error';
import { ReplyDecoder, type FileRequest, type Reply } from './file-protocol';

const STDERR_CHARACTERS_KEPT = 500;

/** The command that serves a remote host's files has failed. This says nothing about ZooKeeper or its files. */
export class ConnectionLost extends OperatorError {}

interface Pending {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: Error) => void;
}

/** One run of the command that starts `grove migrate serve` on another host. After a failure, every call rejects with ConnectionLost. */
export class ServeProcess {
  private failure: ConnectionLost | null = null;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly pending = new Map<number, Pending>();
  private readonly silence: NodeJS.Timeout;
  private lastId = 0;
  private stderr = '';

  /** The connection fails if a call is outstanding and nothing arrives for `silenceMs`. */
  constructor(
    private readonly command: string,
    silenceMs: number,
  ) {
    const decoder = new ReplyDecoder();
    this.child = spawn('/bin/sh', ['-c', command]);
    this.silence = setTimeout(() => {
      if (this.pending.size > 0) this.close(`no response for ${silenceMs / 1000} s`);
    }, silenceMs);
    this.child.on('error', (error) => this.close(messageOf(error)));
    this.child.on('close', (code, signal) => this.close(`it exited with ${signal ?? `code ${code}`}`));
    // The 'close' event reports the failure, with the exit code.
    this.child.stdin.on('error', () => undefined);
    this.child.stderr.on('data', (piece: Buffer) => (this.stderr = (this.stderr + piece.toString()).slice(-STDERR_CHARACTERS_KEPT)));
    this.child.stdout.on('data', (piece: Buffer) => {
      this.silence.refresh();
      try {
        for (const reply of decoder.push(piece)) {
          this.pending.get(reply.id)?.resolve(reply);
          this.pending.delete(reply.id);
        }
      } catch (error) {
        this.close(messageOf(error));
      }
    });
  }

  get isClosed(): boolean {
    return this.failure !== null;
  }

  call(request: FileRequest): Promise<Reply> {
    if (this.failure !== null) return Promise.reject(this.failure);
    const id = ++this.lastId;
    if (this.pending.size === 0) this.silence.refresh();
    this.child.stdin.write(`${JSON.stringify({ ...request, id })}\n`);
    return new Promise((resolve, reject) => this.pending.set(id, { resolve, reject }));
  }

  close(reason = 'the connection was closed'): void {
    if (this.failure !== null) return;
    const errorOutput = this.stderr.trim().replace(/\s*\n\s*/g, '; ');
    this.failure = new ConnectionLost(`\`${this.command}\` failed: ${reason}${errorOutput === '' ? '' : ` (${errorOutput})`}`);
    clearTimeout(this.silence);
    for (const { reject } of this.pending.values()) reject(this.failure);
    this.pending.clear();
    for (const stream of [this.child.stdin, this.child.stdout, this.child.stderr]) stream.destroy();
    this.child.kill();
  }
}
