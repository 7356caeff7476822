import { errorCode, ProtocolError } from './protocol-error';
import type { ReassemblyShare } from './reassembly-budget';

/**
 * Size limit for an encoded header block, in bytes. Exceeding this limit closes the connection, so the limit is set far above the header
 * size limit of a call. A call with oversized headers can then be rejected without closing the connection. Its entire header block must
 * still be decoded, to keep the HPACK tables of both sides in sync.
 */
const BLOCK_BYTES_MAX = 1024 * 1024;
/**
 * Maximum number of CONTINUATION frames in one header block: `BLOCK_BYTES_MAX` divided by 16 KiB, the smallest frame size limit in HTTP/2.
 */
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
   * Appends the payload of a CONTINUATION frame to the block.
   * @throws ProtocolError if the block is too large. This is a connection error, because later header blocks cannot be decoded if this
   * block is skipped.
   */
  add(payload: Buffer): void {
    // Empty CONTINUATION frames are also rejected, because they could extend the block forever without reaching the size limit.
    if (this.bytes + payload.length > BLOCK_BYTES_MAX || this.parts.length > CONTINUATIONS_MAX || payload.length === 0) throw tooMany();
    this.keep(payload);
  }

  /** Returns the complete header block, and releases the memory that the block reserved from the reassembly budget. */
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
    // Copy the fragment, because its source buffer may be reused before the remaining fragments of the header block arrive.
    this.parts.push(Buffer.from(part));
  }
}

function tooMany(): ProtocolError {
  return new ProtocolError(errorCode.protocolError, 'too many header fields');
}
