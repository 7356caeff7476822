import type { DirectoryChange } from '../../writing/server-directories';
import type { Address } from '../config/member-address';
import type { ZooConfig } from '../config/zoo-config';
import type { ServerPaths } from './server-name';

/**
 * The protocol of `grove migrate serve`. The server first prints GREETING. Each request is one line of JSON. Each reply is a frame: two
 * 32-bit big-endian lengths, a JSON header, and the bytes of a file. Replies may arrive in any order.
 */

export const GREETING = 'grove-migrate-serve 1\n';
export const READ_BYTES_MAX = 16 * 1024 * 1024;
const PREFIX_BYTES = 8;
/** A login script may print this much before the greeting. */
const BANNER_BYTES_MAX = 64 * 1024;

export type FileRequest =
  | ({ readonly type: 'open' } & ServerPaths)
  | { readonly type: 'list' | 'logWriters' | 'fences' | 'whyUnwritable' }
  | { readonly type: 'read'; readonly name: string; readonly offset: number; readonly length: number }
  | { readonly type: 'probe' | 'servedZxid' | 'servesZooKeeper'; readonly address: Address }
  /** The bytes of an upload are in `base64`. */
  | { readonly type: 'apply'; readonly change: DirectoryChange; readonly base64?: string };

/** The result of `open`. */
export interface OpenedServer {
  readonly config: ZooConfig | null;
  /** The locations of the files `myid`, `log.0` and `snapshot.0`, for messages. */
  readonly locations: Readonly<Record<'myid' | 'log' | 'snapshot', string>>;
}

export interface ReplyHeader {
  readonly id: number;
  readonly result?: unknown;
  readonly error?: string;
}

export interface Reply extends ReplyHeader {
  readonly bytes: Uint8Array;
}

export function encodeReply(header: ReplyHeader, bytes: Uint8Array = new Uint8Array(0)): Uint8Array {
  const text = Buffer.from(JSON.stringify(header));
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(text.length, 0);
  prefix.writeUInt32BE(bytes.length, 4);
  return Buffer.concat([prefix, text, bytes]);
}

/** Splits the output of `grove migrate serve` into replies. A reply that is cut short is never returned. */
export class ReplyDecoder {
  private pieces: Buffer[] = [];
  private buffered = 0;
  private needed = 1;
  private isGreeted = false;

  /** Throws if the output is not in this protocol. */
  push(piece: Buffer): Reply[] {
    this.pieces.push(piece);
    this.buffered += piece.length;
    if (this.buffered < this.needed) return [];
    let unread = this.afterGreeting(Buffer.concat(this.pieces));
    const replies: Reply[] = [];
    this.needed = PREFIX_BYTES;
    while (this.isGreeted && unread.length >= PREFIX_BYTES) {
      const headerEnd = PREFIX_BYTES + unread.readUInt32BE(0);
      const end = headerEnd + unread.readUInt32BE(4);
      if (end > 2 * READ_BYTES_MAX) throw new Error('its output is corrupted');
      if (unread.length < end) {
        this.needed = end;
        break;
      }
      replies.push({
        ...(JSON.parse(unread.toString('utf8', PREFIX_BYTES, headerEnd)) as ReplyHeader),
        bytes: unread.subarray(headerEnd, end),
      });
      unread = unread.subarray(end);
    }
    this.pieces = [unread];
    this.buffered = unread.length;
    return replies;
  }

  private afterGreeting(output: Buffer): Buffer {
    if (this.isGreeted) return output;
    const at = output.indexOf(GREETING);
    this.isGreeted = at >= 0;
    if (this.isGreeted) return output.subarray(at + GREETING.length);
    if (output.includes(GREETING.replace('\n', '\r\n'))) throw new Error('it runs in a terminal, which alters binary output; remove -t');
    if (output.length > BANNER_BYTES_MAX || /grove-migrate-serve \d+\n/.test(output.toString('latin1')))
      throw new Error('its output is not that of `grove migrate serve`; install the same version of Grove on both hosts');
    return output;
  }
}
