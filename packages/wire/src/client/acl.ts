import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';

/** Codecs for Acl, Identity and Credential of proto/grove/v1/coordination.proto. */

/** The permission bits of an {@link Acl}, with ZooKeeper's values. Combine them with `|`. */
export const Right = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/** Identifies a caller within an authentication scheme. */
export interface Identity {
  /**
   * The authentication scheme: `world`, `auth`, `digest`, `ip`, `x509`, `spiffe`, `user`, `sasl`, `oidc`, `group`, `k8s` or `role`.
   * `whoAmI` may also return `super`.
   */
  readonly scheme: string;
  /** The ID, in a format that depends on the scheme. */
  readonly id: string;
}

/** An ACL entry, which grants permissions on one znode to one identity. Only the znodes of recipes inherit an ACL. */
export interface Acl {
  /** A bit mask of {@link Right} values. */
  readonly rights: number;
  /** The identity that receives the permissions. */
  readonly identity: Identity;
}

export interface Credential {
  /** The authentication scheme: `password`, `bearer` or `digest`. */
  readonly scheme: string;
  /** The secret in UTF-8: `user:password`, or the token for the `bearer` scheme. */
  readonly credential: Uint8Array;
}

/** Returns true if a server has replaced the entry's password hash with `x`, as it does for a caller without the admin permission. */
export function isMasked({ identity }: { readonly identity?: Partial<Identity> }): boolean {
  return identity?.scheme === 'digest' && identity.id?.endsWith(':x') === true;
}

export function writeIdentity(writer: ByteWriter, field: number, identity: Identity): void {
  const begin = writer.beginMessage(field);
  writer.stringField(1, identity.scheme);
  writer.stringField(2, identity.id);
  writer.endMessage(begin);
}

/** Reads the Identity message at the reader's current field. */
export function readIdentity(reader: ByteReader): Identity {
  let scheme = '';
  let id = '';
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) scheme = reader.string();
    else if (reader.key === ((2 << 3) | 2)) id = reader.string();
    else reader.skip();
  }
  reader.leave(outer);
  return { scheme, id };
}

export function writeAcl(writer: ByteWriter, field: number, acl: Acl): void {
  const begin = writer.beginMessage(field);
  writer.integerField(1, acl.rights);
  writeIdentity(writer, 2, acl.identity);
  // If the entry grants no permissions, set the `no_rights` field to show that this is intentional. Protobuf cannot distinguish a
  // permission mask of 0 from an omitted field.
  writer.booleanField(3, acl.rights === 0);
  writer.endMessage(begin);
}

/** Reads the Acl message at the reader's current field. */
export function readAcl(reader: ByteReader): Acl {
  let permissions = 0;
  let identity: Identity = { scheme: '', id: '' };
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === 1 << 3) permissions = reader.int32();
    else if (reader.key === ((2 << 3) | 2)) identity = readIdentity(reader);
    else reader.skip();
  }
  reader.leave(outer);
  return { rights: permissions, identity };
}

export function writeCredential(writer: ByteWriter, field: number, credential: Credential): void {
  const begin = writer.beginMessage(field);
  writer.stringField(1, credential.scheme);
  writer.bytesField(2, credential.credential);
  writer.endMessage(begin);
}

/** Reads the Credential message at the reader's current field. The credential bytes are a view of the input buffer, not a copy. */
export function readCredential(reader: ByteReader): Credential {
  let scheme = '';
  let credential = reader.buffer.subarray(0, 0);
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) scheme = reader.string();
    else if (reader.key === ((2 << 3) | 2)) credential = reader.bytes();
    else reader.skip();
  }
  reader.leave(outer);
  return { scheme, credential };
}
