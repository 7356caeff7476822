import { errorCode, ProtocolError } from './protocol-error';
import type { ReassemblyShare } from './reassembly-budget';

/**
 * Size limit for an encoded header block, in bytes. It is far above the header size limit of a call, because a call with oversized headers
 * can be rejected without closing the connection only if its entire block is decoded, which keeps both HPACK tables in sync.
 */
const BLOCK_BYTES_MAX = 1024 * 1024;
/** `BLOCK_BYTES_MAX` divided by 16 KiB, the smallest frame size limit in HTTP/2. */
const CONTINUATIONS_MAX = 64;

/** A header block that spans CONTINUATION frames (RFC 9113, section 6.10). */
export class HeaderBlock {
  private readonly parts: Buffer[] = [];
  private bytes = 0;

  constructor(
    readonly stream: number,
    readonly isEnd: boolean,
    first: Buffer,
    private readonly budget: ReassemblyShare,
  ) {
    this.keep(first);
  }

  /**
   * @throws ProtocolError if the block is too large. This is a connection error, because later blocks cannot be decoded without this one.
   */
  add(payload: Buffer): void {
    // Reject empty frames, which could otherwise extend the block forever.
    if (this.bytes + payload.length > BLOCK_BYTES_MAX || this.parts.length > CONTINUATIONS_MAX || payload.length === 0) throw tooMany();
    this.keep(payload);
  }

  /** Returns the complete block and releases its share of the budget. */
  take(): Buffer {
    this.drop();
    return Buffer.concat(this.parts);
  }

  drop(): void {
    this.budget.release(this.bytes);
    this.bytes = 0;
  }

  private keep(part: Buffer): void {
    if (!this.budget.take(part.length)) throw tooMany();
    this.bytes += part.length;
    // Copy the part, because the source buffer may be reused before the rest arrives.
    this.parts.push(Buffer.from(part));
  }
}

function tooMany(): ProtocolError {
  return new ProtocolError(errorCode.enhanceYourCalm, 'too many header fields');
}
