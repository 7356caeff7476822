import { ByteReader, ByteWriter, encodeUtf8 } from '@grove/wire';

/** Differs from the versions of a plain watch cursor and of the page tokens, so that none of them is accepted by mistake. */
const CURSOR_VERSION = 3;
/** Maximum number of unfinished listings of a mirror. */
export const LISTINGS_MAX = 32;

/** A subtree whose znodes have yet to be sent. The page token is empty before the first page. */
export interface Listing {
  readonly path: string;
  readonly pageToken: Uint8Array;
}

/** The state of a `SubtreeMirror`. It holds only replicated values, so it is valid on every replica. Its content is untrusted input. */
export interface MirrorCursor {
  /** The last change examined. */
  readonly zxid: number;
  readonly ordinal: number;
  /** The newest state that the client's copy reflects in part. */
  readonly newestZxid: number;
  /** A hash of the request and of the caller's permissions. */
  readonly scope: Uint8Array;
  readonly listings: readonly Listing[];
}

export function encodeMirrorCursor({ zxid, ordinal, newestZxid, scope, listings }: MirrorCursor): Uint8Array {
  const writer = new ByteWriter(64);
  for (const value of [CURSOR_VERSION, zxid, ordinal, newestZxid]) writer.varint(value);
  for (const bytes of [scope, ...listings.flatMap(({ path, pageToken }) => [encodeUtf8(path), pageToken])]) {
    writer.varint(bytes.length);
    writer.append(bytes);
  }
  return writer.take();
}

/** Returns null if the bytes are not a valid cursor. */
export function decodeMirrorCursor(bytes: Uint8Array): MirrorCursor | null {
  if (bytes[0] !== CURSOR_VERSION) return null;
  const reader = new ByteReader(bytes, 1);
  const listings: Listing[] = [];
  const cursor = { zxid: reader.unsigned(), ordinal: reader.unsigned(), newestZxid: reader.unsigned(), scope: reader.bytes(), listings };
  while (!reader.failed && reader.position < bytes.length && listings.length < LISTINGS_MAX)
    listings.push({ path: reader.string(), pageToken: reader.bytes() });
  return reader.failed || reader.position !== bytes.length || cursor.newestZxid < cursor.zxid ? null : cursor;
}
