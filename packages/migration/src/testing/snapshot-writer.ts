import { gzipSync } from 'node:zlib';
import type { ImportedSession, ImportedZnode } from '@grove/wire';
import { JuteWriter } from '@grove/zookeeper-wire';
import { compress } from 'snappyjs';
import { adler32 } from '../files/adler';
import { FORMAT_VERSION } from '../files/log-file';
import { SNAPPY_MAGIC } from '../files/snapshot-content';
import { OPEN_ACL_NUMBER, SNAPSHOT_MAGIC } from '../files/snapshot-file';
import { storedOwnerOf, writeData, writeStoredAcl, type FakeLeader } from './fake-leader';

/** A snapshot's file name suffix. */
export type Compression = '' | '.gz' | '.snappy';

const SNAPPY_BLOCK_BYTES = 32 * 1024;

export interface SnapshotSource {
  readonly sessions: Iterable<ImportedSession>;
  /** The ACL table holds the ACLs of these znodes. */
  readonly aclsOf: Iterable<ImportedZnode>;
  /** The root first. */
  readonly znodes: Iterable<ImportedZnode>;
  /** The state when the snapshot ends. */
  readonly last: FakeLeader;
}

export function encodeSnapshot(leader: FakeLeader, compression: Compression = ''): Buffer {
  const { sessions, znodes } = leader;
  return encodeFuzzySnapshot({ sessions: sessions.values(), aclsOf: znodes.values(), znodes: znodes.values(), last: leader }, compression);
}

export function encodeFuzzySnapshot(source: SnapshotSource, compression: Compression = ''): Buffer {
  const writer = new JuteWriter();
  writer.int32(SNAPSHOT_MAGIC);
  writer.int32(FORMAT_VERSION);
  writer.integer(-1);
  const sessions = [...source.sessions];
  writer.int32(sessions.length);
  for (const { id, timeoutMs } of sessions) {
    writer.bigint(id);
    writer.int32(timeoutMs);
  }
  const acls = new Map([...source.aclsOf].filter(({ acl }) => acl.length > 0).map(({ acl }) => [JSON.stringify(acl), acl]));
  const numbers = new Map<string, number>([['[]', OPEN_ACL_NUMBER]]);
  writer.int32(acls.size);
  for (const [key, acl] of acls) {
    writer.integer(numbers.size);
    numbers.set(key, numbers.size);
    writeStoredAcl(writer, acl);
  }
  for (const znode of source.znodes) {
    writer.string(znode.path === '/' ? '' : znode.path);
    writeData(writer, znode.data);
    writer.integer(numbers.get(JSON.stringify(znode.acl)) ?? numbers.size);
    for (const value of [znode.czxid, znode.mzxid, znode.ctimeMs, znode.mtimeMs]) writer.integer(value);
    for (const value of [znode.version, znode.creations, znode.aversion]) writer.int32(value);
    writer.bigint(storedOwnerOf(znode));
    writer.integer(znode.pzxid);
  }
  writer.string('/');
  let content = sealed(Buffer.alloc(0), writer);
  if (!source.last.isOld) {
    writer.integer(source.last.zxid);
    source.last.writeDigest(writer);
    content = sealed(content, writer);
    writer.integer(source.last.zxid);
    content = sealed(content, writer);
  }
  return compression === '.gz' ? gzipSync(content) : compression === '.snappy' ? snappyStream(content) : content;
}

function sealed(before: Buffer, writer: JuteWriter): Buffer {
  const content = Buffer.concat([before, writer.take()]);
  writer.integer(adler32(content));
  writer.string('/');
  return Buffer.concat([content, writer.take()]);
}

function snappyStream(content: Buffer): Buffer {
  const writer = new JuteWriter();
  writer.int32(1);
  writer.int32(1);
  for (let at = 0; at < content.length; at += SNAPPY_BLOCK_BYTES) writer.range(compress(content.subarray(at, at + SNAPPY_BLOCK_BYTES)));
  return Buffer.concat([SNAPPY_MAGIC, writer.take()]);
}
