import type { Acl, ImportedSession, ImportedZnode } from '@grove/wire';
import { JuteWriter, writeAcls } from '@grove/zookeeper-wire';
import { ADLER_EMPTY, adler32 } from '../files/adler';
import { CONTAINER_OWNER, ttlOwner } from '../files/ephemeral-owner';
import { FORMAT_VERSION } from '../files/log-file';
import { OPEN_ACL_NUMBER, SNAPSHOT_MAGIC } from '../files/snapshot-file';

const PIECE_BYTES = 2 * 1024 * 1024;
const NO_DATABASE_ID = -1;

export interface SnapshotState {
  sessions(): readonly ImportedSession[];
  /** Yields parents before their children. It is called twice. */
  znodes(): Iterable<ImportedZnode>;
}

/** Yields the pieces of a snapshot file. It has no digest or zxid after the tree, so that every version of ZooKeeper reads it. */
export function* encodeSnapshot(state: SnapshotState): Generator<Uint8Array> {
  const writer = new JuteWriter(2 * PIECE_BYTES);
  let checksum = ADLER_EMPTY;
  const takePiece = (): Uint8Array => {
    const piece = writer.take();
    checksum = adler32(piece, checksum);
    return piece;
  };
  writer.int32(SNAPSHOT_MAGIC);
  writer.int32(FORMAT_VERSION);
  writer.integer(NO_DATABASE_ID);
  const sessions = state.sessions();
  writer.int32(sessions.length);
  for (const { id, timeoutMs } of sessions) {
    writer.bigint(id);
    writer.int32(timeoutMs);
  }

  const numbers = new Map<string, number>();
  const countAt = writer.reserveInt32();
  for (const { acl } of state.znodes()) {
    if (acl.length === 0 || numbers.has(keyOf(acl))) continue;
    numbers.set(keyOf(acl), numbers.size + 1);
    writer.integer(numbers.size);
    writeAcls(
      writer,
      acl.map(({ rights, identity }) => ({ rights, ...identity })),
    );
  }
  writer.putInt32(countAt, numbers.size);

  for (const znode of state.znodes()) {
    writeZnode(writer, znode, znode.acl.length === 0 ? OPEN_ACL_NUMBER : (numbers.get(keyOf(znode.acl)) ?? 0));
    if (writer.position >= PIECE_BYTES) yield takePiece();
  }
  writer.string('/');
  yield takePiece();
  writer.integer(checksum);
  writer.string('/');
  yield writer.take();
}

function keyOf(acl: readonly Acl[]): string {
  return JSON.stringify(acl);
}

function writeZnode(writer: JuteWriter, znode: ImportedZnode, aclNumber: number): void {
  writer.string(znode.path === '/' ? '' : znode.path);
  if (znode.data === null) writer.null();
  else writer.range(znode.data);
  writer.integer(aclNumber);
  writer.integer(znode.czxid);
  writer.integer(znode.mzxid);
  writer.integer(znode.ctimeMs);
  writer.integer(znode.mtimeMs);
  writer.int32(znode.version);
  writer.int32(znode.creations);
  writer.int32(znode.aversion);
  writer.bigint(znode.kind === 'container' ? CONTAINER_OWNER : znode.kind === 'ttl' ? ttlOwner(znode.ttlMs) : znode.owner);
  writer.integer(znode.pzxid);
}
